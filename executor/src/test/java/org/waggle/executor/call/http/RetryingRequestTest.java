package org.waggle.executor.call.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.failsafe.RetryPolicyConfig;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RetryingRequestTest {
    private static RetryPolicyConfig<?> backoff(int retries, Optional<Duration> budget) {
        return new RetryingRequest("url", 1, retries).backoff(budget).build().getConfig();
    }

    @Test
    void waitsDoubleAndDifferBetweenRequests() {
        RetryPolicyConfig<?> waits = backoff(2000, Optional.empty());

        assertThat(waits.getDelay()).hasMillis(500);
        assertThat(waits.getDelayFactor()).isEqualTo(2);
        assertThat(waits.getMaxDelay()).hasSeconds(30);
        assertThat(waits.getJitterFactor()).isPositive();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 8, 2000})
    void allRetriesFitIntoATimeLimit(int retries) {
        RetryPolicyConfig<?> waits = backoff(retries, Optional.of(Duration.ofSeconds(10)));

        assertThat(retries * waits.getMaxDelay().toMillis() * (1 + waits.getJitterFactor()))
                .isLessThan(10_000);
    }

    @Test
    void aTimeLimitThatIsOverLeavesTheShortestWaits() {
        assertThat(backoff(3, Optional.of(Duration.ofSeconds(-1))).getMaxDelay())
                .hasMillis(2);
    }
}
