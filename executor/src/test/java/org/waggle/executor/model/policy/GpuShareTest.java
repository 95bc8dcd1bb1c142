package org.waggle.executor.model.policy;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class GpuShareTest {
    private static final GpuShare QUARTER = new GpuShare(20, 5, 100, 0);

    @Test
    void tasksThatKeepToTheirSharesRunTogether() {
        int depth = QUARTER.inTurn(
                20, () -> QUARTER.inTurn(20, () -> QUARTER.inTurn(20, () -> QUARTER.inTurn(20, () -> 4))));

        assertThat(depth).isEqualTo(4);
    }

    @Test
    void aTaskWaitsUntilAnotherLeavesRoomForIt() throws InterruptedException {
        AtomicBoolean hasRun = new AtomicBoolean();
        Thread second = new Thread(() -> QUARTER.inTurn(60, () -> hasRun.getAndSet(true)));

        boolean ranBeside = QUARTER.inTurn(60, () -> {
            second.start();
            while (second.isAlive() && second.getState() != Thread.State.WAITING) {
                Thread.onSpinWait();
            }
            return hasRun.get();
        });
        second.join();

        assertThat(ranBeside).isFalse();
        assertThat(hasRun).isTrue();
    }

    @Test
    @Timeout(600)
    void aTaskOnAnotherGpuDoesNotWait() {
        GpuShare other = new GpuShare(20, 5, 100, 1);

        assertThat(QUARTER.inTurn(95, () -> other.inTurn(95, () -> "done"))).isEqualTo("done");
    }

    @Test
    void aTaskThatNeedsMoreThanTheGpuStillGetsItsTurn() {
        assertThat(QUARTER.inTurn(500, () -> "done")).isEqualTo("done");
    }
}
