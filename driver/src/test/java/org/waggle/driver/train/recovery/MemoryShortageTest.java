package org.waggle.driver.train.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.InstantSource;
import java.util.Optional;
import org.apache.spark.SparkConf;
import org.apache.spark.scheduler.SparkListenerExecutorRemoved;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MemoryShortageTest {
    @ParameterizedTest
    @CsvSource({
        "Command exited with code 52, HEAP",
        "Container from a bad node: c_1 on host: a. Exit status: 52. Diagnostics:, HEAP",
        "The executor with id 1 exited with exit code 52(JVM OOM)., HEAP",
        "Container killed by YARN for exceeding physical memory limits., CONTAINER",
        "exit code: 137 termination reason: OOMKilled, CONTAINER",
        "Command exited with code 137,",
        "Executor killed by driver.,"
    })
    void theCauseOfALossIsRememberedUntilTheRollback(String reason, @Nullable MemoryShortage expected) {
        ExecutorLosses losses = new ExecutorLosses(new SparkConf(false), InstantSource.system());

        losses.onExecutorRemoved(new SparkListenerExecutorRemoved(0, "1", reason));
        losses.onExecutorRemoved(new SparkListenerExecutorRemoved(0, "1", "Remote RPC client disassociated."));
        assertThat(losses.shortage()).isEqualTo(Optional.ofNullable(expected));

        losses.rolledBack();
        assertThat(losses.shortage()).isEmpty();
    }

    @Test
    void aShortageIsForgottenOnceAStepHasFinished() {
        ExecutorLosses losses = new ExecutorLosses(new SparkConf(false), InstantSource.system());
        losses.onExecutorRemoved(new SparkListenerExecutorRemoved(0, "1", "Command exited with code 52"));

        losses.finishedStep();

        assertThat(losses.shortage()).isEmpty();
    }
}
