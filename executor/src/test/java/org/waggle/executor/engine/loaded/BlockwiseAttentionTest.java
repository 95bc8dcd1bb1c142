package org.waggle.executor.engine.loaded;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.waggle.common.data.Precision;
import org.waggle.common.data.Seed;
import org.waggle.common.recipe.AdapterRecipe.Lora;
import org.waggle.executor.engine.Activations;
import org.waggle.executor.engine.AdapterLayout;
import org.waggle.executor.engine.ComputeSettings;
import org.waggle.executor.engine.GradientAccumulator;
import org.waggle.executor.engine.Policy;
import org.waggle.executor.engine.TextShape;
import org.waggle.executor.engine.TokenBatch;
import org.waggle.executor.engine.TokenBatch.Family;
import org.waggle.executor.engine.TokenDerivatives;
import org.waggle.executor.engine.TokenScores;
import org.waggle.executor.engine.WeightSource;
import org.waggle.executor.engine.config.ModelConfig;
import org.waggle.executor.engine.network.ImageExamples;
import org.waggle.executor.engine.network.Networks;
import org.waggle.executor.engine.network.TestPolicies;

/** The CUDA branches of scoring and training against the CPU's, on random mixes of lengths. */
@Tag("slow")
class BlockwiseAttentionTest {
    private static final String SIZES = """
            'vocab_size': 37, 'hidden_size': 32, 'intermediate_size': 48, 'num_hidden_layers': 2, 'num_attention_heads': 4
            """;

    static Stream<Named<TextShape>> shapes() {
        return Stream.of(
                Named.of("Llama critic", TestPolicies.EVERYTHING.withValues(1)),
                Named.of("Llama with windows", TestPolicies.VARIANT),
                Named.of("gated attention", Networks.qwen35("")),
                Named.of("window and soft caps", read("""
                        'model_type': 'gemma2', 'num_key_value_heads': 2, 'head_dim': 8, 'query_pre_attn_scalar': 8,
                        'sliding_window': 5, 'attn_logit_softcapping': 2.0, 'final_logit_softcapping': 3.0
                        """)),
                Named.of("encoder", read("'model_type': 'bert', 'architectures': ['BertForSequenceClassification']")));
    }

    @ParameterizedTest
    @MethodSource("shapes")
    void scoresAndGradientsMatchTheCpuAndCheckpointingChangesNoBit(TextShape shape) {
        try (Policy cpu = open(shape, Activations.KEPT);
                Policy kept = new CudaBranches(open(shape, Activations.KEPT));
                Policy recomputed = new CudaBranches(open(shape, Activations.RECOMPUTED))) {
            for (int seed = 0; seed < 8; seed++) {
                TokenBatch batch = batch(new Seed(seed));
                float[][] actual = results(kept, batch);
                assertClose(actual, results(cpu, batch));
                assertThat(results(recomputed, batch)).isDeepEqualTo(actual);
            }
        }
    }

    @ParameterizedTest
    @MethodSource("shapes")
    void loraGradientsMatchTheCpu(TextShape shape) {
        Lora lora = new Lora(2, 3, AdapterLayout.modules(shape));
        WeightSource values = TestPolicies.source(
                Networks.values(AdapterLayout.of(shape, lora).parameters()));
        try (Policy base = open(shape, Activations.RECOMPUTED);
                Policy cpu = base.adapted(lora, values);
                Policy blockwise = new CudaBranches(base.adapted(lora, values))) {
            assertClose(results(blockwise, batch(new Seed(9))), results(cpu, batch(new Seed(9))));
        }
    }

    @Test
    void attentionWithinImagesMatchesTheCpu() {
        ImageExamples images = ImageExamples.of(ImageExamples.GEMMA3);
        try (Policy cpu = images.open(ImageExamples.GEMMA3, Activations.KEPT);
                Policy blockwise = new CudaBranches(images.open(ImageExamples.GEMMA3, Activations.KEPT))) {
            TokenBatch batch = TokenBatch.of(images.batch().families().stream()
                    .map(family -> new Family(family.prompt(), List.of(ImageExamples.text(4), ImageExamples.text(2))))
                    .toList());
            assertClose(results(blockwise, batch), results(cpu, batch));
        }
    }

    private static void assertClose(float[][] actual, float[][] expected) {
        for (int row = 0; row < expected.length; row++) {
            double largest = 0;
            double error = 0;
            for (int i = 0; i < expected[row].length; i++) {
                largest = Math.max(largest, Math.abs(expected[row][i]));
                error = Math.max(error, Math.abs(expected[row][i] - actual[row][i]));
            }
            assertThat(error).as("result %d", row).isNotNaN().isLessThanOrEqualTo(5e-5 * largest);
        }
    }

    /** Returns the gradient of a random linear loss, all scores, and the norm of the LM head's gradient. */
    private static float[][] results(Policy policy, TokenBatch batch) {
        float[] factors = new float[batch.scored()];
        for (int i = 0; i < factors.length; i++) {
            factors[i] = (float) new Seed(1).at(i).normal();
        }
        float[][] values = Stream.generate(() -> factors)
                .limit(policy.shape().asText().values())
                .toArray(float[][]::new);
        try (GradientAccumulator sum = policy.accumulator()) {
            TokenScores scores = sum.add(batch, 0.8, any -> new TokenDerivatives(factors, factors, values));
            assertThat(policy.score(batch, 0.8).logp()).isEqualTo(scores.logp());
            float[] gradient = TestPolicies.floats(sum.slice(0, sum.size()));
            List<float[]> results = new ArrayList<>(List.of(gradient, scores.logp(), scores.entropy()));
            results.addAll(List.of(scores.values()));
            if (policy.shape().asText().hasLmHead()) {
                results.add(policy.headGradientNorms(batch, new int[] {batch.scored()}, 0.8));
            }
            return results.toArray(float[][]::new);
        }
    }

    private static TokenBatch batch(Seed seed) {
        return TokenBatch.of(oneToFour(seed)
                .map(group -> new Family(
                        tokens(group.at("prompt")),
                        oneToFour(group).map(BlockwiseAttentionTest::tokens).toList()))
                .toList());
    }

    private static Stream<Seed> oneToFour(Seed seed) {
        return IntStream.rangeClosed(0, (int) (4 * seed.uniform())).mapToObj(seed::at);
    }

    private static int[] tokens(Seed seed) {
        return IntStream.range(0, (int) Math.pow(30, seed.uniform()))
                .map(i -> (int) (37 * seed.at(i).uniform()))
                .toArray();
    }

    private static TextShape read(String keys) {
        return ModelConfig.read(("{" + SIZES + ", " + keys + "}").replace('\'', '"'), "config.json");
    }

    private static Policy open(TextShape shape, Activations activations) {
        return shape.open(
                new ComputeSettings(OptionalInt.empty(), 1, 1, 7, activations, Precision.FLOAT32),
                TestPolicies.source(Networks.values(shape.layout().parameters())));
    }
}
