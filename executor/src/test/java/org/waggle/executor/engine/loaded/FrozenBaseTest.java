package org.waggle.executor.engine.loaded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.hadoop.conf.Configuration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.waggle.common.data.BFloat16;
import org.waggle.common.data.Precision;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.data.Seed;
import org.waggle.common.recipe.AdapterRecipe.Lora;
import org.waggle.common.recipe.Offload;
import org.waggle.common.recipe.Quantization;
import org.waggle.common.spi.DecodingSession;
import org.waggle.common.storage.SerializableStorage;
import org.waggle.common.weights.Dtype;
import org.waggle.common.weights.TensorSpec;
import org.waggle.common.weights.WeightFiles;
import org.waggle.common.weights.WeightFilesWriter;
import org.waggle.executor.engine.Activations;
import org.waggle.executor.engine.AdapterLayout;
import org.waggle.executor.engine.ComputeSettings;
import org.waggle.executor.engine.DecodingSpec;
import org.waggle.executor.engine.FrozenSource;
import org.waggle.executor.engine.GradientAccumulator;
import org.waggle.executor.engine.ParameterLayout.Parameter;
import org.waggle.executor.engine.Policy;
import org.waggle.executor.engine.TextShape;
import org.waggle.executor.engine.TokenBatch;
import org.waggle.executor.engine.TokenDerivatives;
import org.waggle.executor.engine.TokenScores;
import org.waggle.executor.engine.network.Networks;
import org.waggle.executor.engine.network.TestPolicies;
import org.waggle.executor.model.architecture.LlamaConfig;
import org.waggle.executor.model.architecture.LlamaVariant;
import org.waggle.executor.model.architecture.OptionalParameter;
import org.waggle.executor.model.lora.LoraTargets;
import org.waggle.executor.model.policy.QuantizedLayers;
import org.waggle.executor.model.storage.StoredWeights;
import org.waggle.executor.text.tokenizer.Tokenizer;

/** A frozen base, mapped, quantized or offloaded, against the same values in a flat vector. */
@Tag("slow")
class FrozenBaseTest {
    private static final Tokenizer TOKENIZER = TestPolicies.goldenTokenizer();
    private static final SerializableStorage HADOOP = new SerializableStorage(new Configuration());
    private static final int[] IDS =
            IntStream.range(0, 40).map(i -> (3 + i * i) % 37).toArray();
    private static final TokenBatch BATCH = TokenBatch.of(List.of(IDS), new int[] {1});

    @TempDir
    Path folder;

    @AfterAll
    static void closeTokenizer() {
        TOKENIZER.close();
    }

    static Stream<Named<TextShape>> shapes() {
        // Six layers, since the outer four compute in float32. Blocks of NF4 span its rows.
        TextShape llama = new LlamaConfig(
                        37,
                        36,
                        50,
                        6,
                        4,
                        2,
                        8,
                        64,
                        TestPolicies.EVERYTHING_CONFIG.rotary(),
                        1e-5,
                        false,
                        Set.of(OptionalParameter.values()),
                        LlamaVariant.llama(6, 8))
                .shape();
        return Stream.of(
                Named.of("llama", llama.withValues(1)),
                Named.of("gpt2", Networks.gpt2("").withValues(1)),
                Named.of("qwen3.5", Networks.qwen35("")));
    }

    /** With random weights, a few tokens of Qwen3.5 react so strongly that rounding noise decides any mean. */
    static Stream<Named<TextShape>> smoothShapes() {
        return shapes().limit(2);
    }

    static Stream<Arguments> precisions() {
        return shapes().flatMap(
                        shape -> Stream.of(Precision.values()).map(precision -> Arguments.of(shape, precision)));
    }

    @ParameterizedTest
    @MethodSource("precisions")
    void mappingAndOffloadingChangeNoBit(TextShape shape, Precision precision) {
        for (Dtype dtype : List.of(Dtype.F32, Dtype.BF16)) {
            FrozenSource source = saved(shape, dtype, any -> false);
            try (Policy flat = flat(shape, precision, source)) {
                float[][] expected = results(flat);
                for (Offload offload : List.of(Offload.NONE, Offload.ACTIVATIONS, Offload.BASE)) {
                    try (Policy frozen = shape.openFrozen(settings(precision, offload), source, false)) {
                        assertThat(frozen.score(BATCH, 1).logp())
                                .containsExactly(flat.score(BATCH, 1).logp());
                        assertThat(results(frozen)).isDeepEqualTo(expected);
                    }
                }
            }
        }
    }

    @ParameterizedTest
    @MethodSource("precisions")
    void aNewAdapterEqualsItsReference(TextShape shape, Precision precision) {
        try (Policy base = shape.openFrozen(
                        settings(precision, Offload.NONE), saved(shape, Dtype.BF16, any -> false), true);
                Policy policy = adapted(base, 0)) {
            assertThat(policy.score(BATCH, 1).logp())
                    .containsExactly(base.score(BATCH, 1).logp());
        }
    }

    @ParameterizedTest
    @MethodSource("shapes")
    void aPartlyQuantizedBaseComputesWithItsDequantizedValues(TextShape shape) {
        FrozenSource source = saved(shape, Dtype.BF16, name -> !name.contains("1.self_attn.k_proj"));
        try (Policy flat = flat(shape, Precision.FLOAT32, source);
                Policy frozen = shape.openFrozen(settings(Precision.FLOAT32, Offload.NONE), source, true);
                Policy offloaded = shape.openFrozen(settings(Precision.FLOAT32, Offload.BASE), source, true)) {
            float[][] expected = results(flat);
            float[][] actual = results(frozen);
            for (int i = 0; i < expected.length; i++) {
                assertThat(actual[i]).containsExactly(expected[i], within(2e-4f));
            }
            assertThat(results(offloaded)).isDeepEqualTo(actual);
        }
    }

    @ParameterizedTest
    @MethodSource("smoothShapes")
    void theKernelsSampleFromAnAdaptedQuantizedBaseWithTheBitsOfScoring(TextShape shape) {
        FrozenSource source = saved(shape, Dtype.BF16, name -> !name.contains("1.self_attn.k_proj"));
        int[] slots = {0, 1, 2};
        int[][] sequences = {IDS.clone(), IDS.clone(), IDS.clone()};
        float[] sampled = new float[3 * 30];
        try (Policy base = shape.openFrozen(settings(Precision.FLOAT32, Offload.NONE), source, true);
                Policy policy = adapted(base, 0.5f);
                DecodingSession session = policy.session(new DecodingSpec(TOKENIZER, 3, IDS.length));
                DecodingSession.Prefix prefix = session.prefill(List.of(Arrays.copyOf(IDS, 10)))) {
            session.seat(prefix, new int[3], slots);
            for (int token = 0; token < 30; token++) {
                DecodingSession.Draw draw =
                        session.step(slots, new float[] {0.1f, 0.5f, 0.9f}, new SamplingSettings(1, 0, 1, 0, 30));
                for (int slot : slots) {
                    sequences[slot][10 + token] = draw.tokens()[slot];
                    sampled[30 * slot + token] = draw.logpPolicy()[slot];
                }
            }
            float[] scored = policy.score(TokenBatch.of(List.of(sequences), new int[] {10, 10, 10}), 1)
                    .logp();
            assertThat(sampled).containsExactly(scored, within(((TorchPolicy) policy).usesKernels() ? 0 : 2e-4f));
        }
    }

    /** Adding to rounded weights, or to a rounded product, would lose nearly all of an update of this size. */
    @ParameterizedTest
    @MethodSource("smoothShapes")
    void anUpdateBelowTheLastBitOfBfloat16KeepsItsEffect(TextShape shape) {
        FrozenSource source = saved(shape, Dtype.BF16, any -> false);
        double[] exact = effect(shape, source, Precision.FLOAT32);
        double[] rounded = effect(shape, source, Precision.BFLOAT16);
        assertThat(dot(rounded, exact) / dot(exact, exact)).isCloseTo(1, within(0.15));
    }

    @ParameterizedTest
    @EnumSource(Precision.class)
    void anIsolatedSequenceHasTheSameBitsInAnyBatch(Precision precision) {
        TextShape wide = new LlamaConfig(37, 576, 1536, 1, 9, 3, 64, 64, 10000, 1e-5, true).shape();
        FrozenSource source = saved(wide, Dtype.BF16, name -> name.contains("mlp"));
        try (Policy base = wide.openFrozen(settings(precision, Offload.NONE), source, true);
                Policy policy = adapted(base, 0.1f)) {
            float[] alone = decoded(policy, 1);
            for (int slots = 8; slots <= 68; slots += 4) {
                assertThat(decoded(policy, slots)).as("%d slots", slots).containsExactly(alone);
            }
        }
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void aJudgeAndAPolicyWithACriticShareOneMappingUntilBothClose() throws IOException {
        TextShape shape = TestPolicies.EVERYTHING;
        FrozenSource source = saved(shape, Dtype.BF16, any -> false);
        Policy judge = shape.openFrozen(ComputeSettings.cpu(2, 16), source, false);
        Policy base = shape.withValues(1).openFrozen(TestPolicies.ONE_THREAD, source, true);
        try (Policy policy = adapted(base, 0.1f)) {
            float[] before = decoded(policy, 1);
            assertThat(mappings()).isOne();
            judge.close();
            base.close();
            assertThat(decoded(policy, 1)).containsExactly(before);
        }
        assertThat(mappings()).isZero();
    }

    @Test
    void aReplacedFileIsAnotherBase() {
        TextShape shape = TestPolicies.EVERYTHING;
        try (Policy old = shape.openFrozen(TestPolicies.ONE_THREAD, saved(shape, Dtype.BF16, any -> false), false)) {
            float[] before = old.score(BATCH, 1).logp();
            try (Policy replaced =
                    shape.openFrozen(TestPolicies.ONE_THREAD, saved(shape, Dtype.F32, any -> false), false)) {
                assertThat(replaced.score(BATCH, 1).logp()).isNotEqualTo(before);
                assertThat(old.score(BATCH, 1).logp()).containsExactly(before);
            }
        }
    }

    @Test
    void aFileThatIsOverwrittenInPlaceIsNotUsed() throws IOException {
        FrozenSource source = saved(TestPolicies.EVERYTHING, Dtype.BF16, any -> false);
        Path file = Path.of(source.regions().values().iterator().next().file());
        Files.setLastModifiedTime(file, FileTime.fromMillis(0));
        try (Policy policy = TestPolicies.EVERYTHING.openFrozen(TestPolicies.ONE_THREAD, source, false)) {
            Files.write(file, new byte[8]);
            assertThatThrownBy(() -> policy.score(BATCH, 1))
                    .hasMessageContaining(file + ": it was modified while the model was loaded");
        }
    }

    private long mappings() throws IOException {
        return Files.readAllLines(Path.of("/proc/self/maps")).stream()
                .filter(line -> line.contains(folder.toString()))
                .count();
    }

    private FrozenSource saved(TextShape shape, Dtype dtype, Predicate<String> quantized) {
        List<Parameter> parameters = shape.layout().parameters();
        float[] values = Networks.values(parameters);
        ByteBuffer narrow = ByteBuffer.allocate(2 * values.length).order(ByteOrder.LITTLE_ENDIAN);
        narrow.asShortBuffer().put(BFloat16.round(values, 0, values.length));
        List<TensorSpec> tensors = StoredWeights.tensors(parameters).stream()
                .map(tensor -> new TensorSpec(tensor.name(), dtype, tensor.shape()))
                .toList();
        var file = HADOOP.open()
                .qualified(folder.resolve("a model [1.5]/" + WeightFiles.MODEL).toString());
        HADOOP.open().delete(file);
        try (WeightFilesWriter writer =
                WeightFilesWriter.create(HADOOP.open(), file.getParent(), file.getName(), tensors, Long.MAX_VALUE)) {
            writer.write(dtype == Dtype.BF16 ? narrow : TestPolicies.bytes(values));
            writer.finish();
        }
        Set<String> names = parameters.stream()
                .filter(Parameter::isLinear)
                .map(Parameter::name)
                .filter(quantized)
                .collect(Collectors.toSet());
        return new StoredWeights(HADOOP, file.toString(), parameters, new QuantizedLayers(Quantization.NF4, names));
    }

    private static ComputeSettings settings(Precision precision, Offload offload) {
        return new ComputeSettings(OptionalInt.empty(), 1, 1, 512, Activations.RECOMPUTED, precision).with(offload);
    }

    private static Policy flat(TextShape shape, Precision precision, FrozenSource source) {
        return shape.open(
                settings(precision, Offload.NONE),
                source.values(0, shape.layout().size(), precision));
    }

    private static Policy adapted(Policy base, float size) {
        Lora lora = new Lora(8, 8, LoraTargets.of(base.shape()).allLinear());
        float[] values = Networks.values(AdapterLayout.of(base.shape(), lora).parameters());
        IntStream.range(0, values.length).forEach(i -> values[i] *= size);
        return base.adapted(lora, TestPolicies.source(values));
    }

    /** Returns the scores, gradient and sampled log-probabilities with an adapter. */
    private static float[][] results(Policy base) {
        try (Policy policy = adapted(base, 0.5f);
                GradientAccumulator gradient = policy.accumulator()) {
            float[] slopes = new float[BATCH.scored()];
            Arrays.fill(slopes, 1f / slopes.length);
            TokenScores scores = gradient.add(BATCH, 1, any -> new TokenDerivatives(slopes, slopes));
            return new float[][] {
                scores.logp(), TestPolicies.floats(gradient.slice(0, gradient.size())), decoded(policy, 1)
            };
        }
    }

    private static float[] decoded(Policy policy, int count) {
        int[] slots = IntStream.range(0, count).toArray();
        float[] logp = new float[3];
        try (DecodingSession session = policy.session(new DecodingSpec(TOKENIZER, count, 16))) {
            session.isolate();
            try (DecodingSession.Prefix prefix =
                    session.prefill(Collections.nCopies(1 + count / 6, new int[] {3, 9, 5}))) {
                session.seat(prefix, new int[count], slots);
            }
            for (int token = 0; token < logp.length; token++) {
                logp[token] = session.step(slots, new float[count], new SamplingSettings(1, 0, 1, 0, 8))
                        .logpPolicy()[count - 1];
            }
        }
        return logp;
    }

    /** Returns what a tiny adapter adds to the log-probabilities of many tokens. */
    private static double[] effect(TextShape shape, FrozenSource source, Precision precision) {
        List<int[]> rows = IntStream.range(0, 512)
                .mapToObj(row -> IntStream.range(0, 40)
                        .map(i -> (int) (37 * new Seed(row).at(i).uniform()))
                        .toArray())
                .toList();
        TokenBatch batch = TokenBatch.of(rows, rows.stream().mapToInt(any -> 1).toArray());
        try (Policy base = shape.openFrozen(settings(precision, Offload.NONE), source, true);
                Policy policy = adapted(base, 0.05f)) {
            float[] before = base.score(batch, 1).logp();
            float[] after = policy.score(batch, 1).logp();
            return IntStream.range(0, after.length)
                    .mapToDouble(i -> after[i] - before[i])
                    .toArray();
        }
    }

    private static double dot(double[] a, double[] b) {
        return IntStream.range(0, a.length).mapToDouble(i -> a[i] * b[i]).sum();
    }
}
