package org.waggle.executor.engine.decoding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import ai.djl.pytorch.jni.IValue;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.waggle.common.data.Precision;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.data.Seed;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.AdapterRecipe.Lora;
import org.waggle.common.spi.DecodingSession;
import org.waggle.executor.engine.AdapterLayout;
import org.waggle.executor.engine.DecodingSpec;
import org.waggle.executor.engine.Policy;
import org.waggle.executor.engine.TextShape;
import org.waggle.executor.engine.TokenBatch;
import org.waggle.executor.engine.config.ModelConfig;
import org.waggle.executor.engine.network.Networks;
import org.waggle.executor.engine.network.TestPolicies;
import org.waggle.executor.model.policy.WeightPieces;
import org.waggle.executor.text.tokenizer.Tokenizer;

/** Cached decoding of several architectures, compared with scoring whole sequences. */
class NetworkDecodingTest {
    private static final SamplingSettings SETTINGS = new SamplingSettings(0.9, 20, 0.95, 0, 40);
    private static final Tokenizer TOKENIZER = TestPolicies.goldenTokenizer();
    private static final float TOLERANCE = 2e-5f;

    private record Sample(List<Integer> tokens, List<Float> logp) {}

    static List<Named<TextShape>> shapes() {
        return List.of(
                // A random head's output can nearly cancel, and a norm with a small epsilon then magnifies its
                // rounding.
                Named.of("qwen3.5", Networks.qwen35("'rms_norm_eps': 1e-3,")),
                Named.of("gpt2", Networks.gpt2("'n_positions': 256,")),
                family("gemma2", "'sliding_window': 7, 'attn_logit_softcapping': 3, 'final_logit_softcapping': 5"),
                family("gemma3_text", "'sliding_window': 7, 'sliding_window_pattern': 2"),
                family("lfm2", "'full_attn_idxs': [1], 'block_multiple_of': 16, 'conv_bias': true"),
                family("qwen3_5_moe_text", """
                        'full_attention_interval': 2, 'rms_norm_eps': 1e-3, 'linear_num_key_heads': 2,
                        'linear_key_head_dim': 16, 'linear_num_value_heads': 4, 'linear_value_head_dim': 8,
                        'num_experts': 6, 'num_experts_per_tok': 2, 'moe_intermediate_size': 24,
                        'shared_expert_intermediate_size': 16"""),
                family("gpt_oss", "'sliding_window': 7, 'num_local_experts': 6, 'num_experts_per_tok': 2"),
                // Gemma 4 does not scale its attention scores, so with random weights larger heads magnify rounding.
                family("gemma4_text", """
                        'num_hidden_layers': 4, 'num_kv_shared_layers': 2, 'sliding_window': 7,
                        'head_dim': 4, 'global_head_dim': 8, 'rms_norm_eps': 1e-2,
                        'layer_types': ['sliding_attention', 'full_attention', 'sliding_attention', 'full_attention'],
                        'hidden_size_per_layer_input': 8, 'vocab_size_per_layer_input': 37, 'attention_k_eq_v': true,
                        'enable_moe_block': true, 'num_experts': 6, 'top_k_experts': 2, 'moe_intermediate_size': 24
                        """),
                family("glm4_moe_lite", """
                        'num_key_value_heads': 4, 'q_lora_rank': 12, 'kv_lora_rank': 16, 'qk_rope_head_dim': 8,
                        'qk_nope_head_dim': 8, 'v_head_dim': 16, 'n_routed_experts': 6, 'num_experts_per_tok': 2,
                        'moe_intermediate_size': 24"""),
                family("olmo2", "'tie_word_embeddings': false"),
                family("qwen3_moe", "'num_experts': 6, 'num_experts_per_tok': 2, 'moe_intermediate_size': 24"));
    }

    static Named<TextShape> family(String type, String keys) {
        String config = """
            {'model_type': '%s', 'vocab_size': 37, 'hidden_size': 32, 'intermediate_size': 48, 'head_dim': 8,
             'num_hidden_layers': 2, 'num_attention_heads': 4, 'num_key_value_heads': 2, %s}\
            """;
        return Named.of(type, ModelConfig.read(config.formatted(type, keys).replace('\'', '"'), "config.json"));
    }

    @AfterAll
    static void closeTokenizer() {
        TOKENIZER.close();
    }

    @ParameterizedTest
    @MethodSource("shapes")
    @Tag("slow")
    void decodingMatchesScoringAndIsBatchInvariant(TextShape shape) {
        try (Policy policy = open(shape.withValues(1), Precision.FLOAT32)) {
            int[] lengths = {5, 1, 16, 17, 140, 3, 31, 9, 2, 64, 7};
            List<Sample> together = decode(policy, 180, lengths);
            assertMatchesScoring(policy, together, TOLERANCE);
            assertThat(decode(policy, 180, 5)).isEqualTo(together.subList(0, 1));
            assertThat(decode(policy, 180, 5, 1, 16)).isEqualTo(together.subList(0, 3));
        }
    }

    @ParameterizedTest
    @MethodSource("shapes")
    @Tag("slow")
    void theProbePassesTheBatchInvarianceCheck(TextShape shape) {
        try (Policy policy = open(shape.probe(), Precision.FLOAT32)) {
            assertThat(new BatchInvarianceCheck(policy, TOKENIZER).firstDifference())
                    .isEmpty();
        }
    }

    @ParameterizedTest
    @MethodSource("shapes")
    @Tag("slow")
    void idleAndReusedSlotsDoNotChangeASample(TextShape shape) {
        try (Policy policy = open(shape, Precision.FLOAT32);
                DecodingSession session = policy.session(new DecodingSpec(TOKENIZER, 16, 70));
                DecodingSession.Prefix prefix = session.prefill(List.of(prompt(60), prompt(2)))) {
            Sample sample = sample(60);
            session.seat(prefix, new int[] {0}, new int[] {15});
            for (int token = 0; token < 10; token++) {
                session.seat(prefix, new int[] {1}, new int[] {3});
                step(session, new int[] {3}, List.of(sample(2)));
                step(session, new int[] {3}, List.of(sample(2)));
                step(session, new int[] {15}, List.of(sample));
            }
            Sample again = sample(60);
            session.seat(prefix, new int[] {0}, new int[] {3});
            IntStream.range(0, 10).forEach(token -> step(session, new int[] {3}, List.of(again)));
            assertThat(sample).isEqualTo(again).isEqualTo(decode(policy, 70, 60).get(0));
        }
    }

    @ParameterizedTest
    @MethodSource("shapes")
    void theMemoryEstimateIsTheSizeOfTheCache(TextShape shape) {
        SlotTable table = new SlotTable(8);
        try (GeneratingPolicy policy = GeneratingPolicy.of(open(shape, Precision.FLOAT32));
                SessionModel model = new SessionModel(policy, table);
                ComputedPrompts prompts =
                        new ComputedPrompts(policy, model, DecodingForm.GROWING, List.of(prompt(3)), false);
                SlotCache cache = SlotCache.of(policy, DecodingForm.GROWING, table, 70)) {
            prompts.seat(cache, new int[] {0}, new int[] {0});
            table.seat(0, 70);
            cache.reserve(new int[] {0});
            long values =
                    cache.entries().stream().mapToLong(entry -> entry.size()).sum();
            long lastHiddenStates = 8L * shape.hidden();
            assertThat(shape.decodingMemory(Precision.FLOAT32).cache(6, 70))
                    .isEqualTo(Float.BYTES * (values - lastHiddenStates));
        }
    }

    @Test
    void theProbeOfLargeExpertsIsSmallAndDecodes() {
        TextShape shape = family("qwen3_moe", "'num_experts': 16, 'moe_intermediate_size': 65536")
                .getPayload();
        assertThat(shape.probe().layout().size()).isCloseTo(3L * 32 * 4096, within(10_000L));
        try (Policy policy = open(shape.probe(), Precision.FLOAT32)) {
            assertMatchesScoring(policy, decode(policy, 6, 3), TOLERANCE);
        }
    }

    @Test
    void theProbeOfLargeTransposedExpertsIsSmallAndDecodes() {
        TextShape shape = family("gpt_oss", "'num_local_experts': 16, 'intermediate_size': 65536")
                .getPayload();
        assertThat(shape.probe().layout().size()).isCloseTo((3L * 32 + 2) * 4096, within(10_000L));
        try (Policy policy = open(shape.probe(), Precision.FLOAT32)) {
            assertMatchesScoring(policy, decode(policy, 6, 3), TOLERANCE);
        }
    }

    @Test
    void theBenchmarkCountsOnlyTheExpertsThatATokenUses() {
        TextShape shape = family("qwen3_moe", "'num_experts': 6, 'num_experts_per_tok': 2, 'moe_intermediate_size': 8")
                .getPayload();
        try (GeneratingPolicy policy = GeneratingPolicy.of(open(shape, Precision.FLOAT32));
                IValue weights = policy.decodingModel().withoutCopies();
                IValue matrices = policy.decoding().matrices(weights)) {
            List<IValue> each = List.of(matrices.toIValueArray());
            each.forEach(IValue::close);
            // Two layers of the joined and the output projection, a router and two experts; then the LM head.
            assertThat(each).hasSize(2 * (2 + 1 + 2 * 3) + 1);
        }
    }

    @Test
    void paddingAndFullSlotsStayWithinTheLearnedPositions() {
        try (Policy policy = open(Networks.gpt2("'n_positions': 21,"), Precision.FLOAT32)) {
            List<Sample> samples = decode(policy, 21, 3, 20, 17);
            assertThat(samples).allSatisfy(sample -> assertThat(sample.tokens()).hasSize(21));
            assertMatchesScoring(policy, samples, TOLERANCE);
        }
    }

    @Test
    void decodingUsesTheAdapter() {
        TextShape shape = Networks.gpt2("");
        Lora lora = new Lora(2, 4, List.of("c_attn", "c_proj"));
        float[] values = new float[(int) AdapterLayout.of(shape, lora).size()];
        IntStream.range(0, values.length)
                .forEach(i -> values[i] = (float) (0.2 * new Seed(3).at(i).normal()));
        try (Policy base = open(shape, Precision.FLOAT32);
                Policy adapted = base.adapted(lora, TestPolicies.source(values))) {
            List<Sample> samples = decode(adapted, 20, 3, 8);
            assertMatchesScoring(adapted, samples, TOLERANCE);
            assertThat(samples).isNotEqualTo(decode(base, 20, 3, 8));
        }
    }

    @Test
    void bfloat16StaysCloseToFloat32() {
        try (Policy exact = open(Networks.gpt2(""), Precision.FLOAT32);
                Policy rounded = open(Networks.gpt2(""), Precision.BFLOAT16)) {
            assertMatchesScoring(exact, decode(rounded, 40, 3, 8), 0.1f);
        }
    }

    @Test
    void aClassifierCannotGenerate() {
        try (Policy policy = open(Networks.gpt2("").asClassifier(2), Precision.FLOAT32)) {
            assertThatThrownBy(() -> decode(policy, 20, 3))
                    .isInstanceOf(RunException.class)
                    .hasMessage("Cannot generate with the model: it is a classifier with no LM head");
        }
    }

    static Policy open(TextShape shape, Precision precision) {
        float[] values = Networks.values(shape.layout().parameters());
        return shape.open(
                TestPolicies.ONE_THREAD.with(1, precision),
                new WeightPieces(
                        (from, length) -> Arrays.copyOfRange(values, (int) from, (int) from + length),
                        values.length,
                        precision));
    }

    private static void assertMatchesScoring(Policy policy, List<Sample> samples, float tolerance) {
        for (Sample sample : samples) {
            int[] tokens = sample.tokens().stream().mapToInt(Integer::intValue).toArray();
            TokenBatch batch = TokenBatch.of(
                    List.of(tokens), new int[] {tokens.length - sample.logp().size()});
            float[] expected = policy.score(batch, SETTINGS.temperature()).logp();
            assertThat(expected).containsExactly(sample.logp().toArray(Float[]::new), within(tolerance));
        }
    }

    /** Sequence i stops after 36 - 3 i tokens. Slots are in reverse order, so the cache both grows and moves. */
    private static List<Sample> decode(Policy policy, int maxLength, int... lengths) {
        int count = lengths.length;
        List<Sample> samples =
                Arrays.stream(lengths).mapToObj(NetworkDecodingTest::sample).toList();
        try (DecodingSession session = policy.session(new DecodingSpec(TOKENIZER, count, maxLength));
                DecodingSession.Prefix prefix = session.prefill(Arrays.stream(lengths)
                        .mapToObj(NetworkDecodingTest::prompt)
                        .toList())) {
            session.seat(
                    prefix,
                    IntStream.range(0, count).toArray(),
                    IntStream.range(0, count).map(i -> count - 1 - i).toArray());
            IntStream.range(0, 36).forEach(token -> {
                int[] live = IntStream.range(0, count)
                        .filter(i -> token < Math.min(36 - 3 * i, maxLength - lengths[i]))
                        .toArray();
                step(
                        session,
                        Arrays.stream(live).map(i -> count - 1 - i).toArray(),
                        Arrays.stream(live).mapToObj(samples::get).toList());
            });
        }
        return samples;
    }

    private static void step(DecodingSession session, int[] slots, List<Sample> samples) {
        float[] uniforms = new float[slots.length];
        for (int i = 0; i < slots.length; i++) {
            uniforms[i] = (float) new Seed(5).at(samples.get(i).tokens().size()).uniform();
        }
        DecodingSession.Draw draw = session.step(slots, uniforms, SETTINGS);
        for (int i = 0; i < slots.length; i++) {
            samples.get(i).tokens().add(draw.tokens()[i]);
            samples.get(i).logp().add(draw.logpPolicy()[i]);
        }
    }

    private static Sample sample(int promptLength) {
        return new Sample(
                new ArrayList<>(Arrays.stream(prompt(promptLength)).boxed().toList()), new ArrayList<>());
    }

    private static int[] prompt(int length) {
        return IntStream.range(0, length).map(i -> (7 * length + 5 * i) % 37).toArray();
    }
}
