package org.waggle.executor;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.function.IntConsumer;

/**
 * Detects quadratic work, by comparing one large input with many small ones of the same total size. It counts only this
 * thread's CPU time, so neither the machine's load nor its speed decides the result.
 */
public final class LinearTime {
    /** Quadratic work on the whole takes this many times as long as on all parts, and linear work equally long. */
    private static final int PARTS = 32;

    private static final int ALLOWED_RATIO = 8;

    /** Below this, the ratio would show only noise. */
    private static final Duration NEGLIGIBLE = Duration.ofSeconds(1);

    private LinearTime() {}

    /** Asserts that work, which takes the size of its input, grows linearly up to {@code size}. */
    public static void assertUpTo(int size, IntConsumer work) {
        Duration parts = cpuTime(() -> {
            for (int part = 0; part < PARTS; part++) {
                work.accept(size / PARTS);
            }
        });
        Duration whole = cpuTime(() -> work.accept(size));

        assertThat(whole)
                .as("CPU time for size %d, where %d parts of it took %s", size, PARTS, parts)
                .isLessThan(parts.multipliedBy(ALLOWED_RATIO).plus(NEGLIGIBLE));
    }

    private static Duration cpuTime(Runnable work) {
        long before = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
        work.run();
        return Duration.ofNanos(ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - before);
    }
}
