package org.waggle.driver.spark;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.waggle.common.failure.RunException;

class TaskThreadsTest {
    @Test
    void aFailureIsThrownAsItIsOnceAllPartsHaveEnded() {
        RunException failure = RunException.input("Invalid part");
        CompletableFuture<Thread> failing = new CompletableFuture<>();
        AtomicBoolean hasEnded = new AtomicBoolean();
        List<Callable<Boolean>> parts = List.of(
                () -> {
                    failing.complete(Thread.currentThread());
                    throw failure;
                },
                () -> {
                    failing.get().join();
                    return hasEnded.getAndSet(true);
                });

        assertThatThrownBy(() -> TaskThreads.runAll(parts))
                .hasMessage("Invalid part")
                .isSameAs(failure);
        assertThat(hasEnded).isTrue();
    }

    @Test
    void anInterruptReachesEveryPartAndStaysSet() {
        Callable<Boolean> waiting = () -> new CountDownLatch(1).await(5, TimeUnit.MINUTES);
        Thread.currentThread().interrupt();

        assertThatThrownBy(() -> TaskThreads.runAll(List.of(waiting, waiting)))
                .hasMessage("java.lang.InterruptedException");
        assertThat(Thread.interrupted()).isTrue();
    }
}
