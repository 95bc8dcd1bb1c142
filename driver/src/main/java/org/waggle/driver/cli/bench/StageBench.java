package org.waggle.driver.cli.bench;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import org.waggle.common.data.Precision;
import org.waggle.common.recipe.AdapterRecipe.Lora;
import org.waggle.executor.engine.AdapterLayout;
import org.waggle.executor.engine.ComputeSettings;
import org.waggle.executor.engine.LaneTimer;
import org.waggle.executor.engine.Policy;
import org.waggle.executor.engine.decoding.DecodingBenchmark;
import org.waggle.executor.engine.decoding.EngineBench;
import org.waggle.executor.model.lora.LoraTargets;
import org.waggle.executor.model.policy.OpenPolicy;

/**
 * Compares the throughput of one JVM's lanes with that of the policy's matrix multiplications alone, on the same
 * threads. That bound includes the layers for every token, and the LM head for sampled or scored tokens.
 *
 * @param lanes number of concurrent lanes
 * @param work each lane's training batch
 */
public record StageBench(OpenPolicy policy, ComputeSettings settings, int lanes, BenchWork work) {
    private static final int SEQUENCES = 32;
    private static final int TRAINED = 512;
    private static final List<Integer> SEQUENCES_PER_GPU = List.of(64, 256, 1024);
    private static final int TRAINED_BY_A_GPU = 8192;
    private static final int PASSES = 3;
    private static final double TARGET = 0.7;
    private static final int RANK = 16;

    /** Target time of LoRA training, relative to full fine-tuning. */
    private static final double ADAPTER_COST = 0.85;

    /** Target time of decoding with an adapter, relative to the base model alone. */
    private static final double ADAPTER_DECODING_COST = 1.15;

    private static final double GIGA = 1e9;
    private static final String SPEED = "tokens/s";

    /** Runs the benchmarks in turn, emitting each row as it is measured. */
    public void run(Consumer<BenchRow> rows) {
        LaneTimer timer = new LaneTimer(lanes);
        EngineBench engine = new EngineBench(policy.policy(), timer);
        if (lanes == 1 && settings.precision() == Precision.FLOAT32) {
            rows.accept(BenchRow.limit("memory, copied", engine.memory() / GIGA, "GB/s"));
        }
        for (int sequences : settings.gpu().isPresent() ? SEQUENCES_PER_GPU : List.of(SEQUENCES / lanes)) {
            decode(engine, timer, sequences, rows);
        }
        int trained = settings.gpu().isPresent() ? TRAINED_BY_A_GPU : TRAINED;
        products(engine, trained, rows);
        double speed = work.tokensPerSecond(policy.policy(), timer);
        rows.accept(share(
                "forward + backward, of products / %d".formatted(PASSES),
                speed,
                engine.products(trained, (int) (trained * work.scored() / work.tokens())) / PASSES));
        if (lanes == 1) {
            adapter(timer, speed, rows);
        }
    }

    /** Compares training and decoding speed with and without a LoRA adapter on all linear layers. */
    private void adapter(LaneTimer timer, double trainingSpeed, Consumer<BenchRow> rows) {
        Policy base = policy.policy();
        Lora lora = new Lora(RANK, RANK, LoraTargets.of(base.shape()).allLinear());
        int values = Math.toIntExact(AdapterLayout.of(base.shape(), lora).size());
        DecodingBenchmark decoding = new DecodingBenchmark(SEQUENCES, BenchWork.PROMPT_TOKENS, work.completionTokens());
        try (Policy adapted = base.adapted(lora, sink -> sink.fill(0, ByteBuffer.allocate(values * Float.BYTES)))) {
            rows.accept(BenchRow.share(
                    name("the same for an adapter, of that"),
                    work.tokensPerSecond(adapted, timer),
                    SPEED,
                    trainingSpeed,
                    1 / ADAPTER_COST));
            rows.accept(BenchRow.share(
                    name("decoding with an adapter, of the base alone"),
                    decoding.speed(adapted, policy.tokenizer(), timer),
                    SPEED,
                    decoding.speed(base, policy.tokenizer(), timer),
                    1 / ADAPTER_DECODING_COST));
        }
    }

    private void decode(EngineBench engine, LaneTimer timer, int sequences, Consumer<BenchRow> rows) {
        double decodable = products(engine, sequences, rows);
        DecodingBenchmark decoding = new DecodingBenchmark(sequences, BenchWork.PROMPT_TOKENS, work.completionTokens());
        rows.accept(share(
                "decoding, %d sequences in all".formatted(sequences * lanes),
                decoding.speed(policy.policy(), policy.tokenizer(), timer),
                decodable));
        decoding.speedWithoutGraphs(policy.policy(), policy.tokenizer(), timer)
                .ifPresent(speed -> rows.accept(
                        share("decoding, %d sequences, without CUDA graphs".formatted(sequences), speed, decodable)));
        decoding.difference(policy.policy(), policy.tokenizer())
                .ifPresent(nats ->
                        rows.accept(BenchRow.limit(name("entropies with and without graphs differ by"), nats, "nats")));
    }

    /** Benchmarks matrix multiplication in both memory layouts, and returns the higher throughput. */
    private double products(EngineBench engine, int rows, Consumer<BenchRow> told) {
        double best = 0;
        for (EngineBench.Order order : EngineBench.Order.values()) {
            double speed = engine.products(order, rows, rows);
            told.accept(BenchRow.limit(
                    name("products, %d rows, %s".formatted(rows, order.name().toLowerCase(Locale.ROOT))),
                    speed,
                    SPEED));
            best = Math.max(best, speed);
        }
        return best;
    }

    private BenchRow share(String what, double speed, double bound) {
        return BenchRow.share(name(what), speed, SPEED, bound, TARGET);
    }

    private String name(String what) {
        String type = settings.precision().name().toLowerCase(Locale.ROOT);
        return settings.gpu().isPresent()
                ? "%s, GPU %d: %s".formatted(type, settings.gpu().getAsInt(), what)
                : "%s, %d × %d threads: %s".formatted(type, lanes, settings.threads(), what);
    }
}
