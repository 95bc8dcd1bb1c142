package org.waggle.driver.spark;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.waggle.common.failure.RunException;
import org.waggle.driver.spark.ExecutorWait.Census;

class ExecutorWaitTest {
    private static final int TIMEOUT = 600;

    private final List<String> lines = new ArrayList<>();
    private long second;
    private boolean isTimeoutSet;

    @Test
    void aLongWaitIsReportedEveryMinuteAndEndsWithTheLastExecutorNeeded() {
        assertThat(await(3, TIMEOUT, 5, 70, 100, 400)).isEqualTo(3);

        assertThat(second).isEqualTo(100);
        assertThat(lines)
                .containsExactly(
                        "waiting for them: 1 registered so far (at most 589 s more; see spark.waggle.executorTimeout)",
                        "waiting for them: 2 registered so far (at most 529 s more; see spark.waggle.executorTimeout)");
    }

    @Test
    void anUnknownNumberOfExecutorsIsCompleteOnceNoneHasComeForAWhile() {
        assertThat(await(Integer.MAX_VALUE, 10, 40, 48, 57, 80)).isEqualTo(3);

        assertThat(second).isEqualTo(67);
    }

    @Test
    void aSessionThatHasLongBeenShortOfExecutorsDoesNotWaitAgain() {
        assertThat(await(3, TIMEOUT, -TIMEOUT)).isEqualTo(1);

        assertThat(second).isZero();
        assertThat(lines).isEmpty();
    }

    @Test
    void executorsThatKeepComingDoNotExtendTheTimeout() {
        assertThat(await(9, TIMEOUT, 1, 500, 900)).isEqualTo(2);

        assertThat(second).isEqualTo(TIMEOUT);
    }

    @Test
    void aQueuedApplicationWaitsForItsFirstExecutorBeyondTheDefaultTimeout() {
        assertThat(await(3, 10, 2 * TIMEOUT, 2 * TIMEOUT + 1)).isEqualTo(2);

        assertThat(lines)
                .hasSize(20)
                .allMatch(line -> line.startsWith("waiting for them: none registered so far (check"));
    }

    @Test
    void withoutAnyExecutorATimeoutThatWasSetFailsTheWait() {
        isTimeoutSet = true;

        assertThatThrownBy(() -> await(1, 10))
                .isInstanceOf(RunException.class)
                .hasMessageStartingWith("Cannot continue: no executor registered within 600 s");
        assertThat(lines).hasSize(10);
    }

    /** Waits, from second 0, for executors that register at the given seconds. Returns their number at the end. */
    private int await(int wanted, int patience, long... arrivals) {
        ExecutorWait wait = new ExecutorWait(
                () -> census(
                        LongStream.of(arrivals).filter(time -> time <= second).toArray()),
                () -> Instant.ofEpochSecond(second),
                () -> second++,
                lines::add,
                Duration.ofSeconds(TIMEOUT),
                isTimeoutSet);
        return wait.until(present -> present.count() >= wanted, Duration.ofSeconds(patience), "them")
                .count();
    }

    private static Census census(long[] arrived) {
        return new Census(
                Collections.nCopies(arrived.length, 1),
                Instant.ofEpochSecond(LongStream.of(arrived).max().orElse(0)));
    }
}
