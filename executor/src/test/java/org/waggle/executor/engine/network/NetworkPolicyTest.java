package org.waggle.executor.engine.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.waggle.common.architecture.Block;
import org.waggle.common.architecture.Network;
import org.waggle.common.architecture.Script;
import org.waggle.common.data.Precision;
import org.waggle.common.data.Seed;
import org.waggle.common.recipe.AdapterRecipe.Lora;
import org.waggle.executor.engine.Activations;
import org.waggle.executor.engine.AdapterLayout;
import org.waggle.executor.engine.ComputeSettings;
import org.waggle.executor.engine.GradientAccumulator;
import org.waggle.executor.engine.ParameterLayout.Parameter;
import org.waggle.executor.engine.Policy;
import org.waggle.executor.engine.TextShape;
import org.waggle.executor.engine.TokenBatch;
import org.waggle.executor.engine.TokenBatch.Family;
import org.waggle.executor.engine.TokenDerivatives;
import org.waggle.executor.engine.TokenScores;
import org.waggle.executor.engine.WeightSource;
import org.waggle.executor.model.architecture.LlamaConfig;
import org.waggle.executor.model.architecture.OptionalParameter;
import org.waggle.executor.model.policy.WeightPieces;

/** Scores and gradients of architectures, against other scripts of the same model and against finite differences. */
@Tag("slow")
class NetworkPolicyTest {
    private static final double TEMPERATURE = 0.8;
    private static final TextShape GPT2 = Networks.gpt2("").withValues(1).withValueBias();
    private static final NetworkShape LLAMA = Networks.llama(TestPolicies.EVERYTHING_CONFIG, Networks.LLAMA);
    private static final LlamaConfig UNBIASED = TestPolicies.small(Set.of(OptionalParameter.HEAD_NORMS));
    private static final NetworkShape JOINED = Networks.llama(UNBIASED, Networks.LLAMA);

    /** The roots are short enough for eager attention, and the branches long enough for fused attention. */
    private static final TokenBatch BATCH = TokenBatch.of(List.of(
            new Family(tokens(20), List.of(tokens(18), tokens(1), tokens(5))),
            new Family(tokens(3), List.of(tokens(4)))));

    /** The rows of the scores, and the gradient of {@link #loss}. */
    private record Pass(float[][] scores, float[] gradient, List<Parameter> trained) {
        float[] gradient(String name) {
            Parameter found = trained.stream()
                    .filter(parameter -> parameter.name().equals(name))
                    .findFirst()
                    .orElseThrow();
            return Arrays.copyOfRange(gradient, (int) found.offset(), (int) (found.offset() + found.size()));
        }
    }

    static Stream<UnaryOperator<TextShape>> heads() {
        return Stream.of(shape -> shape, shape -> shape.withValues(2).withValueBias(), shape -> shape.asClassifier(3));
    }

    @ParameterizedTest
    @MethodSource("heads")
    void standardLayersHaveTheScoresAndGradientsOfLayersThatKeepTheirGraphs(UnaryOperator<TextShape> head) {
        Lora lora = new Lora(2, 3, List.of("k_proj", "o_proj", "up_proj"));
        try (Policy standard = open(head.apply(TestPolicies.EVERYTHING), TestPolicies.ONE_THREAD);
                Policy withGraphs = open(head.apply(LLAMA), TestPolicies.ONE_THREAD)) {
            assertAgree(pass(withGraphs), pass(standard), 2e-5);
            assertAgree(pass(withGraphs, lora), pass(standard, lora), 2e-5);
        }
    }

    @Test
    void aScriptOfBlocksAloneHasTheScoresAndGradientsOfStandardLayers() {
        assertSameTraining(
                Networks.llama(TestPolicies.EVERYTHING_CONFIG, Networks.LLAMA_FROM_BLOCKS), TestPolicies.EVERYTHING);
    }

    @Test
    void aScriptMayGiveItsOwnModuleTheNameOfOneOfTheEngine() {
        String source = Networks.LLAMA
                .source()
                .replace("from blocks import rms", "from norms import last")
                .replace("return rms(", "return last(");
        String norms = """
                from torch import Tensor
                from blocks import rms
                from tape import Net

                def last(x: Tensor, net: Net, module: str) -> Tensor:
                    return rms(x, net, module)
                """;
        assertThat(source).contains("import last", "return last(");

        assertSameTraining(
                Networks.llama(TestPolicies.EVERYTHING_CONFIG, new Script("mine.py", source, Map.of("norms", norms))),
                LLAMA);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3})
    void joinedSublayersHaveTheScoresAndGradientsOfSeparateBlocks(int activation) {
        assertThat(JOINED.layout().groups()).map(List::size).contains(3, 2);
        assertSameTraining(
                withActivation(JOINED, activation),
                withActivation(Networks.llama(UNBIASED, Networks.LLAMA_FROM_BLOCKS), activation));
    }

    @Test
    void standardLayersHaveTheHeadGradientNormsOfLayersThatKeepTheirGraphs() {
        int[] lengths = {18, 1, 5, 4};
        try (Policy standard = open(TestPolicies.EVERYTHING, TestPolicies.ONE_THREAD);
                Policy withGraphs = open(LLAMA, TestPolicies.ONE_THREAD)) {
            assertClose(
                    "norms",
                    withGraphs.headGradientNorms(BATCH, lengths, TEMPERATURE),
                    standard.headGradientNorms(BATCH, lengths, TEMPERATURE),
                    1e-5);
        }
    }

    @Test
    void gradientsOfTransposedAndTiedWeightsMatchFiniteDifferences() {
        try (Policy policy = open(GPT2, TestPolicies.ONE_THREAD)) {
            assertSlopes(pass(policy), source -> GPT2.open(TestPolicies.ONE_THREAD, source));
        }
    }

    @Test
    void loraGradientsOfTransposedMatricesMatchFiniteDifferences() {
        Lora lora = new Lora(2, 3, List.of("c_attn", "c_proj"));
        try (Policy base = open(GPT2, TestPolicies.ONE_THREAD)) {
            Pass pass = pass(base, lora);
            assertThat(pass.trained())
                    .hasSize(2 * 3 * 2 + 2)
                    .map(Parameter::shape)
                    .startsWith(List.of(2, 32), List.of(96, 2));
            assertSlopes(pass, source -> base.adapted(lora, source));
        }
    }

    @ParameterizedTest
    @EnumSource(Precision.class)
    void scoringAndGradientCheckpointingChangeNoBit(Precision precision) {
        for (TextShape shape : List.of(GPT2, LLAMA, JOINED, TestPolicies.EVERYTHING, TestPolicies.VARIANT)) {
            Lora lora = new Lora(2, 3, List.of("c_fc", "q_proj", "qkv_proj"));
            try (Policy kept = open(shape, settings(Activations.KEPT, precision));
                    Policy recomputed = open(shape, settings(Activations.RECOMPUTED, precision))) {
                assertThat(rows(kept.score(BATCH, TEMPERATURE)))
                        .isDeepEqualTo(pass(kept).scores());
                assertAgree(pass(recomputed), pass(kept), 0);
                assertAgree(pass(recomputed, lora), pass(kept, lora), 0);
            }
        }
    }

    @Test
    void aScriptThatOverwritesTheInputOfANormFailsInsteadOfGettingAWrongGradient() {
        String source =
                Networks.LLAMA.source().replaceFirst("return plus\\(x, (feed_forward.*), net\\)", "return x.add_($1)");
        assertThat(source).isNotEqualTo(Networks.LLAMA.source());
        TextShape shape = Networks.llama(TestPolicies.EVERYTHING_CONFIG, new Script("in_place.py", source, Map.of()));
        try (Policy policy = open(shape, TestPolicies.ONE_THREAD)) {
            assertThatThrownBy(() -> pass(policy)).hasMessageFindingMatch("in ?place");
        }
    }

    @Test
    void concurrentPassesGiveTheSameBits() {
        try (Policy policy = open(GPT2, TestPolicies.ONE_THREAD)) {
            Pass alone = pass(policy);
            IntStream.range(0, 6).parallel().forEach(lane -> assertAgree(pass(policy), alone, 0));
        }
    }

    @Test
    void bfloat16IsCloseToFloat32() {
        try (Policy wide = open(GPT2, TestPolicies.ONE_THREAD);
                Policy narrow = open(GPT2, settings(Activations.KEPT, Precision.BFLOAT16))) {
            assertThat(pass(narrow).gradient()).isNotEqualTo(pass(wide).gradient());
            assertAgree(pass(narrow), pass(wide), 0.05);
        }
    }

    @Test
    void aSequenceBeyondTheLearnedPositionsIsRefused() {
        try (Policy policy = open(GPT2, TestPolicies.ONE_THREAD)) {
            assertThat(policy.score(TokenBatch.of(List.of(tokens(49)), new int[] {1}), 1)
                            .logp())
                    .hasSize(48);
            assertThatThrownBy(() -> policy.score(TokenBatch.of(List.of(tokens(50)), new int[] {1}), 1))
                    .hasMessage("Invalid sequence: 49 tokens (must be at most 48, the model's context length)");
        }
    }

    @Test
    void rotaryPositionsGoOnBeyondTheContextLengthWhateverTheLayers() {
        TokenBatch batch = TokenBatch.of(List.of(tokens(LLAMA.maxPositions() + 2)), new int[] {1});
        for (TextShape shape : List.of(LLAMA, TestPolicies.EVERYTHING)) {
            try (Policy policy = open(shape, TestPolicies.ONE_THREAD)) {
                assertThat(policy.score(batch, 1).logp()).hasSize(LLAMA.maxPositions() + 1);
            }
        }
    }

    /** Compares full fine-tuning, and an adapter that leaves out some parts of the joined matrices. */
    private static void assertSameTraining(TextShape shape, TextShape expected) {
        Lora lora = new Lora(2, 3, List.of("q_proj", "v_proj", "o_proj", "up_proj"));
        try (Policy policy = open(shape, TestPolicies.ONE_THREAD);
                Policy reference = open(expected, TestPolicies.ONE_THREAD)) {
            assertAgree(pass(policy), pass(reference), 2e-5);
            assertAgree(pass(policy, lora), pass(reference, lora), 2e-5);
        }
    }

    private static NetworkShape withActivation(NetworkShape shape, int activation) {
        Network network = shape.network();
        Map<String, Double> settings = new HashMap<>(network.outer().settings());
        settings.put("activation", (double) activation);
        return NetworkShape.of(new Network(
                network.script(),
                network.vocabulary(),
                network.hidden(),
                network.maxPositions(),
                new Block(network.outer().weights(), settings, null, null, 0, 0, List.of()),
                network.layers(),
                network.head(),
                network.aliases()));
    }

    /** Compares each parameter's gradient with a central difference along a random direction. */
    private static void assertSlopes(Pass pass, Function<WeightSource, Policy> open) {
        float[] center = Networks.values(pass.trained());
        double step = 5e-4;
        for (Parameter parameter : pass.trained()) {
            float[] above = center.clone();
            float[] below = center.clone();
            double slope = 0;
            for (int i = (int) parameter.offset(); i < parameter.offset() + parameter.size(); i++) {
                double direction = new Seed(3).at(i).normal();
                above[i] += (float) (step * direction);
                below[i] -= (float) (step * direction);
                slope += direction * pass.gradient()[i];
            }
            try (Policy upper = open.apply(TestPolicies.source(above));
                    Policy lower = open.apply(TestPolicies.source(below))) {
                assertThat((loss(upper) - loss(lower)) / (2 * step))
                        .as(parameter.name())
                        .isCloseTo(slope, within(0.03 + 2e-3 * Math.abs(slope)));
            }
        }
    }

    private static void assertAgree(Pass actual, Pass expected, double tolerance) {
        assertThat(actual.gradient()).hasSameSizeAs(expected.gradient());
        for (int row = 0; row < expected.scores().length; row++) {
            assertClose("scores " + row, actual.scores()[row], expected.scores()[row], tolerance);
        }
        for (Parameter parameter : expected.trained()) {
            assertClose(
                    parameter.name(),
                    actual.gradient(parameter.name()),
                    expected.gradient(parameter.name()),
                    tolerance);
        }
    }

    /** The tolerance is relative to the largest expected value. */
    private static void assertClose(String name, float[] actual, float[] expected, double tolerance) {
        double largest = 0;
        double error = 0;
        for (int i = 0; i < expected.length; i++) {
            largest = Math.max(largest, Math.abs(expected[i]));
            error = Math.max(error, Math.abs(expected[i] - actual[i]));
        }
        assertThat(error).as(name).isNotNaN().isLessThanOrEqualTo(tolerance * largest);
    }

    private static Pass pass(Policy policy) {
        return pass(
                policy,
                policy.shape().layout().parameters(),
                policy.shape().layout().size());
    }

    private static Pass pass(Policy base, Lora lora) {
        AdapterLayout layout = AdapterLayout.of(base.shape(), lora);
        try (Policy policy = base.adapted(lora, TestPolicies.source(Networks.values(layout.parameters())))) {
            return pass(policy, layout.parameters(), layout.size());
        }
    }

    private static Pass pass(Policy policy, List<Parameter> trained, long size) {
        float[][] values = IntStream.range(2, 2 + policy.shape().asText().values())
                .mapToObj(NetworkPolicyTest::factors)
                .toArray(float[][]::new);
        try (GradientAccumulator sum = policy.accumulator()) {
            TokenScores scores =
                    sum.add(BATCH, TEMPERATURE, any -> new TokenDerivatives(factors(0), factors(1), values));
            return new Pass(rows(scores), TestPolicies.floats(sum.slice(0, size)), trained);
        }
    }

    /** A fixed random linear combination of all log-probabilities, entropies and values. */
    private static double loss(Policy policy) {
        float[][] rows = rows(policy.score(BATCH, TEMPERATURE));
        double loss = 0;
        for (int row = 0; row < rows.length; row++) {
            float[] factors = factors(row);
            for (int token = 0; token < factors.length; token++) {
                loss += (double) factors[token] * rows[row][token];
            }
        }
        return loss;
    }

    private static float[] factors(int row) {
        float[] factors = new float[BATCH.scored()];
        for (int token = 0; token < factors.length; token++) {
            factors[token] = (float) new Seed(row).at(token).normal();
        }
        return factors;
    }

    private static float[][] rows(TokenScores scores) {
        return Stream.concat(Stream.of(scores.logp(), scores.entropy()), Stream.of(scores.values()))
                .toArray(float[][]::new);
    }

    private static Policy open(TextShape shape, ComputeSettings settings) {
        float[] values = Networks.values(shape.layout().parameters());
        return shape.open(settings, new WeightPieces((from, length) -> values, values.length, settings.precision()));
    }

    private static ComputeSettings settings(Activations activations, Precision precision) {
        return new ComputeSettings(OptionalInt.empty(), 1, 1, 7, activations, precision);
    }

    private static int[] tokens(int count) {
        return IntStream.range(0, count).map(i -> (count + 5 * i * i) % 37).toArray();
    }
}
