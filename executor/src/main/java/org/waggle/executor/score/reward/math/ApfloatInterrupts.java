package org.waggle.executor.score.reward.math;

import java.util.concurrent.CompletableFuture;
import org.apfloat.Apfloat;
import org.apfloat.ApfloatInterruptedException;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;

/**
 * Apfloat throws wherever it finds its thread interrupted. Spark interrupts a task when it is cancelled, or when a
 * speculative copy has overtaken it, and the executor must still score correctly afterwards.
 */
final class ApfloatInterrupts {
    private ApfloatInterrupts() {}

    /** Initializes Apfloat on a thread of its own, because a class whose initializer has thrown stays unusable. */
    static void initializeUninterruptibly() {
        CompletableFuture.supplyAsync(() -> Apfloat.ONE, work -> new Thread(work, "waggle-apfloat").start())
                .join();
    }

    /** Throws if a computation failed for an interrupt, which says nothing about the answer. */
    static void propagate(RuntimeException failure) {
        if (failure instanceof ApfloatInterruptedException) {
            Thread.currentThread().interrupt();
            throw new RunException(FailureKind.INTERNAL, "Cannot compare answers: interrupted", failure);
        }
    }
}
