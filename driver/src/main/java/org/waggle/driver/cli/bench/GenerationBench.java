package org.waggle.driver.cli.bench;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.waggle.common.data.Problem;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.data.Seed;
import org.waggle.common.spi.Sampler;
import org.waggle.executor.engine.LaneTimer;
import org.waggle.executor.model.policy.OpenPolicy;
import org.waggle.executor.model.policy.SlotPlanner;
import org.waggle.executor.rollout.CollectedRollout;

/**
 * Times generation for one batch of distinct prompts, comparable to a call of transformers' {@code generate}. It
 * includes reordering the weights, prefill, sampling from the full vocabulary and detokenization.
 *
 * @param policy the model, which stays open
 */
public record GenerationBench(OpenPolicy policy) {
    private static final int SEQUENCES = 32;
    private static final int PROMPT_TOKENS = 16;
    private static final int TOKENS = 48;
    private static final SamplingSettings SETTINGS = new SamplingSettings(1, 0, 1, 0, TOKENS, TOKENS, List.of());

    /** Returns the wall-clock and CPU seconds of the fastest round. */
    public List<BenchRow> run() {
        List<Sampler.Request> requests =
                IntStream.range(0, SEQUENCES).mapToObj(this::request).toList();
        List<Double> cpu = new ArrayList<>();
        double seconds = new LaneTimer(1).seconds(() -> {
            double start = cpuSeconds();
            CollectedRollout.of(policy, requests, SETTINGS, SlotPlanner.fixed(SEQUENCES), session -> session);
            cpu.add(cpuSeconds() - start);
        });
        String name = "generation, %d sequences of %d + %d tokens".formatted(SEQUENCES, PROMPT_TOKENS, TOKENS);
        return List.of(
                new BenchRow(name, seconds, "s", "%,.0f tokens/s".formatted(SEQUENCES * TOKENS / seconds)),
                new BenchRow(name, Collections.min(cpu), "CPU s", ""));
    }

    private Sampler.Request request(int index) {
        int[] prompt = BenchWork.ids(index, PROMPT_TOKENS, policy.spec().text().vocabulary());
        return new Sampler.Request(new Problem("bench-" + index, "", "", Map.of()), prompt, 0, 1, new Seed(index), 0);
    }

    /** Returns this process's total CPU time in seconds, or NaN if the operating system does not report it. */
    private static double cpuSeconds() {
        return ProcessHandle.current()
                .info()
                .totalCpuDuration()
                .map(Duration::toMillis)
                .map(millis -> millis / 1e3)
                .orElse(Double.NaN);
    }
}
