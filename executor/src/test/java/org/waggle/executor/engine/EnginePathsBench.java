package org.waggle.executor.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.waggle.common.data.Seed;
import org.waggle.executor.engine.ParameterLayout.Parameter;
import org.waggle.executor.engine.TokenBatch.Family;
import org.waggle.executor.engine.config.ModelConfig;
import org.waggle.executor.engine.decoding.DecodingBenchmark;
import org.waggle.executor.engine.general.Networks;
import org.waggle.executor.engine.tuned.DecoderShape;
import org.waggle.executor.engine.tuned.TestPolicies;
import org.waggle.executor.tokenizer.Tokenizer;

/**
 * Appends the speed of the tuned and the general path to the file {@code waggle.bench}. Both run the shape of
 * SmolLM2-135M with the same random weights, in float32 on two CPU threads. They alternate {@code waggle.bench.rounds}
 * times, so that a change in the machine's load affects both.
 */
class EnginePathsBench {
    private static final String SMOLLM2 = """
            {"model_type": "llama", "vocab_size": 49152, "hidden_size": 576, "intermediate_size": 1536,
             "num_hidden_layers": 30, "num_attention_heads": 9, "num_key_value_heads": 3, "rms_norm_eps": 1e-5,
             "max_position_embeddings": 8192, "rope_theta": 100000, "tie_word_embeddings": true}
            """;
    private static final int ROUNDS = Integer.getInteger("waggle.bench.rounds", 3);
    private static final int SEQUENCES = 16;
    private static final int PROMPT_TOKENS = 64;
    private static final int SAMPLED_TOKENS = 16;
    private static final int COMPLETIONS = 4;
    private static final int COMPLETION_TOKENS = 48;
    private static final int DISTINCT_WEIGHTS = 10_007;
    private static final LaneTimer TIMER = new LaneTimer(1);
    private static final TokenBatch BATCH = TokenBatch.of(List.of(new Family(
            tokens(0, PROMPT_TOKENS),
            IntStream.rangeClosed(1, COMPLETIONS)
                    .mapToObj(i -> tokens(100 * i, COMPLETION_TOKENS))
                    .toList())));

    @Test
    void tokensPerSecond() throws IOException {
        Path file = Path.of(System.getProperty("waggle.bench"));
        DecoderShape shape = (DecoderShape) ModelConfig.read(SMOLLM2, "config.json");
        DecodingBenchmark decoding = new DecodingBenchmark(SEQUENCES, PROMPT_TOKENS, SAMPLED_TOKENS);
        try (Policy tuned = open(shape);
                Policy general = open(Networks.llama(shape, Networks.LLAMA));
                Tokenizer tokenizer = TestPolicies.goldenTokenizer()) {
            assertThat(general.score(BATCH, 1).logp())
                    .containsExactly(tuned.score(BATCH, 1).logp(), within(1e-3f));
            String lines = compare("decoding", tuned, general, policy -> decoding.speed(policy, tokenizer, TIMER))
                    + compare("training", tuned, general, EnginePathsBench::trainingSpeed);
            Files.writeString(file, lines, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        }
    }

    /** Returns a line with the median speeds, and the median and range of the rounds' ratios. */
    private static String compare(String work, Policy tuned, Policy general, ToDoubleFunction<Policy> speed) {
        double[] tunedSpeeds = new double[ROUNDS];
        double[] generalSpeeds = new double[ROUNDS];
        double[] ratios = new double[ROUNDS];
        for (int round = 0; round < ROUNDS; round++) {
            tunedSpeeds[round] = speed.applyAsDouble(tuned);
            generalSpeeds[round] = speed.applyAsDouble(general);
            ratios[round] = tunedSpeeds[round] / generalSpeeds[round];
        }
        List.of(tunedSpeeds, generalSpeeds, ratios).forEach(Arrays::sort);
        int median = ROUNDS / 2;
        return "%s: tuned %.1f tokens/s, general %.1f tokens/s: %.2f times as fast (%.2f to %.2f)%n"
                .formatted(
                        work,
                        tunedSpeeds[median],
                        generalSpeeds[median],
                        ratios[median],
                        ratios[0],
                        ratios[ROUNDS - 1]);
    }

    /** Returns the tokens per second of a forward and backward pass; the shared prompt counts once. */
    private static double trainingSpeed(Policy policy) {
        float[] slopes = new float[BATCH.scored()];
        Arrays.fill(slopes, -1f / slopes.length);
        TokenDerivatives crossEntropy = new TokenDerivatives(slopes, new float[slopes.length]);
        try (GradientAccumulator gradient = policy.accumulator()) {
            return (PROMPT_TOKENS + BATCH.scored())
                    / TIMER.seconds(() -> gradient.add(BATCH, 1, scores -> crossEntropy));
        }
    }

    private static Policy open(ModelShape shape) {
        return shape.open(
                ComputeSettings.cpu(2, 1024),
                sink -> shape.layout()
                        .parameters()
                        .forEach(parameter -> sink.fill(parameter.offset(), values(parameter))));
    }

    /** The values repeat, because drawing 135 million would take much of the benchmark's time. */
    private static ByteBuffer values(Parameter parameter) {
        Seed seed = new Seed(7).at(parameter.name());
        int mean = parameter.isMatrix() ? 0 : 1;
        float[] values = new float[(int) parameter.size()];
        for (int i = 0; i < values.length; i++) {
            values[i] =
                    i < DISTINCT_WEIGHTS ? (float) (mean + 0.02 * seed.at(i).normal()) : values[i - DISTINCT_WEIGHTS];
        }
        return TestPolicies.bytes(values);
    }

    private static int[] tokens(int first, int count) {
        return IntStream.range(first, first + count).toArray();
    }
}
