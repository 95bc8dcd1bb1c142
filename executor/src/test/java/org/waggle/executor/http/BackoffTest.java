package org.waggle.executor.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.waggle.common.data.Seed;

class BackoffTest {
    @ParameterizedTest
    @CsvSource({"1, 500", "2, 1000", "6, 16000", "7, 30000", "2000, 30000"})
    void waitsDoubleAndDifferBetweenRequests(int retry, long millis) {
        assertThat(LongStream.range(0, 50)
                        .map(seed -> new Backoff(2000, new Seed(seed))
                                .before(retry, Optional.empty())
                                .toMillis())
                        .distinct())
                .hasSizeGreaterThan(25)
                .allSatisfy(wait -> assertThat(wait).isBetween(millis, millis * 5 / 4));
    }

    @Test
    void allRetriesFitIntoATimeLimit() {
        Duration left = Duration.ofSeconds(10);
        for (int retry = 1; retry <= 8; retry++) {
            left = left.minus(new Backoff(8, new Seed(1)).before(retry, Optional.of(left)));
        }
        assertThat(left).isPositive();
    }
}
