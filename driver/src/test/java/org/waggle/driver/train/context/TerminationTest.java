package org.waggle.driver.train.context;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;

class TerminationTest {
    private final BlockingQueue<String> events = new LinkedBlockingQueue<>();

    @Test
    void sigtermStopsTheWorkAndExitsOnlyAfterItHasSaved() {
        StopSignal signal = new StopSignal(() -> events.add("stop"));
        ProcessBuilder kill = new ProcessBuilder(
                "sh", "-c", "kill -TERM " + ProcessHandle.current().pid());

        new Termination(signal, Duration.ofHours(1), () -> events.add("exit")).around(() -> {
            assertThat(assertDoesNotThrow(() -> kill.start().waitFor())).isZero();
            assertThat(next()).isEqualTo("stop");
            return events.add("save");
        });

        assertThat(next()).isEqualTo("save");
        assertThat(next()).isEqualTo("exit");
    }

    @Test
    void aJobThatAStopCancelsIsReportedAsAStopAndNotAsABug() {
        StopSignal signal = StopSignal.never();
        Supplier<String> cancelled = () -> {
            throw new IllegalStateException("Job 1 cancelled");
        };

        assertThatThrownBy(() -> Termination.during(signal, Duration.ofHours(1), cancelled))
                .hasMessage("Job 1 cancelled");
        signal.request();
        assertThatThrownBy(() -> Termination.during(signal, Duration.ofHours(1), cancelled))
                .hasMessage("Stopped")
                .isInstanceOfSatisfying(
                        RunException.class, e -> assertThat(e.kind()).isEqualTo(FailureKind.STOPPED));
    }

    private String next() {
        return assertDoesNotThrow(() -> events.poll(1, TimeUnit.MINUTES));
    }
}
