package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.waggle.driver.observe.metrics.MetricsLine;

/**
 * Appends the step time with and without overlap to the file {@code waggle.bench}, against a mock server whose latency
 * equals the update time.
 */
@ExtendWith(SharedSpark.class)
class OverlapBench {
    private static final int STEPS = 7;

    @Test
    void stepTime(@TempDir Path folder) throws IOException {
        VllmRuns runs = VllmRuns.in(folder);
        try (MockVllm server = new MockVllm(VllmRuns.MODEL)) {
            server.canned();
            List<MetricsLine> instant = steadySteps(runs, "instant", VllmRuns.on(server));
            double update = median(instant, "time/gradient") + median(instant, "time/update");
            server.latency(Duration.ofMillis((long) (1000 * update)));
            double serial = median(steadySteps(runs, "serial", VllmRuns.on(server)), "time/step");
            double overlapped = median(steadySteps(runs, "overlapped", VllmRuns.stale(server)), "time/step");
            Files.writeString(
                    Path.of(System.getProperty("waggle.bench")),
                    "update and latency %.2f s, serial step %.2f s, overlapped step %.2f s: %.2f times as fast%n"
                            .formatted(update, serial, overlapped, serial / overlapped),
                    StandardOpenOption.CREATE,
                    StandardOpenOption.APPEND);
        }
    }

    /** Returns all steps but the first, which warms up, and the last, which samples nothing ahead. */
    private static List<MetricsLine> steadySteps(VllmRuns runs, String name, String rollouts) {
        RunFiles run = runs.trained(
                name,
                rollouts,
                VllmRuns.LORA,
                "--problems=16",
                "--learning-rate=1e-5",
                "--steps=" + STEPS,
                "--max-tokens=160",
                "--set=phases.rl.allocator.group-size=8",
                "--set=engine.rollout-lanes=1");
        assertThat(run.metrics()).hasSize(STEPS);
        return run.metrics().subList(1, STEPS - 1);
    }

    private static double median(List<MetricsLine> lines, String metric) {
        return lines.stream()
                .mapToDouble(line -> line.number(metric).orElseThrow())
                .sorted()
                .toArray()[lines.size() / 2];
    }
}
