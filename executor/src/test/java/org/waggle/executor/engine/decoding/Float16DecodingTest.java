package org.waggle.executor.engine.decoding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.waggle.common.recipe.DecodingPrecision.AUTO;
import static org.waggle.common.recipe.DecodingPrecision.EXACT;
import static org.waggle.common.recipe.DecodingPrecision.FLOAT16;

import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.recipe.AdapterRecipe.Lora;
import org.waggle.common.recipe.DecodingPrecision;
import org.waggle.common.spi.DecodingSession;
import org.waggle.executor.engine.AdapterLayout;
import org.waggle.executor.engine.ComputeSettings;
import org.waggle.executor.engine.DecodingSpec;
import org.waggle.executor.engine.ParameterLayout.Parameter;
import org.waggle.executor.engine.Policy;
import org.waggle.executor.engine.TextShape;
import org.waggle.executor.engine.general.Networks;
import org.waggle.executor.engine.tuned.DecoderShape;
import org.waggle.executor.engine.tuned.TestPolicies;
import org.waggle.executor.model.lora.LoraTargets;
import org.waggle.executor.tokenizer.Tokenizer;

/** Decoding with float16 copies of the large matrices. */
@EnabledOnOs(architectures = {"amd64", "x86_64"})
class Float16DecodingTest {
    private static final Tokenizer TOKENIZER = TestPolicies.goldenTokenizer();
    private static final int TOKENS = 3;

    /** Only its LM head is large. */
    private static final DecoderShape WIDE_HEAD = new DecoderShape(8200, 32, 48, 1, 4, 2, 8, 64, 10000, 1e-5, false);

    @AfterAll
    static void closeTokenizer() {
        TOKENIZER.close();
    }

    static Stream<Named<TextShape>> shapes() {
        return Stream.of(
                Named.of("tuned MLP", new DecoderShape(37, 64, 4096, 1, 4, 2, 16, 64, 10000, 1e-5, true)),
                Named.of("tuned head", WIDE_HEAD),
                Named.of("general head", Networks.llama(WIDE_HEAD, Networks.LLAMA)),
                Named.of("transposed, with biases", Networks.gpt2("'n_inner': 8192,")));
    }

    @ParameterizedTest
    @MethodSource("shapes")
    void samplesAreCloseToTheExactOnesAndAutoRoundsOnlyUnderAnAdapter(TextShape shape) {
        float[] values = Networks.values(shape.layout().parameters());
        try (Policy exact = open(shape, values, EXACT, 1);
                Policy half = open(shape, values, FLOAT16, 1);
                Policy auto = open(shape, values, AUTO, 1);
                Policy exactLora = adapted(exact);
                Policy autoLora = adapted(auto)) {
            assertRounded(lastSlot(half, 1), lastSlot(exact, 1));
            assertRounded(lastSlot(autoLora, 1), lastSlot(exactLora, 1));
            assertThat(lastSlot(auto, 1)).containsExactly(lastSlot(exact, 1));
        }
    }

    @ParameterizedTest
    @MethodSource("shapes")
    void aSequenceKeepsItsBitsInAnyBatch(TextShape shape) {
        try (Policy half = open(shape, Networks.values(shape.layout().parameters()), FLOAT16, 2)) {
            float[] alone = lastSlot(half, 1);
            for (int slots : new int[] {8, 12, 32, 44, 56, 64}) {
                assertThat(lastSlot(half, slots)).as("%d slots", slots).containsExactly(alone);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(floats = {1e6f, 1e-6f})
    void aMatrixOutsideTheRangeStaysExact(float factor) {
        float[] values = Networks.values(WIDE_HEAD.layout().parameters());
        scale(values, "lm_head.weight", factor);
        scale(values, "model.norm.weight", 1 / factor);
        try (Policy exact = open(WIDE_HEAD, values, EXACT, 1);
                Policy half = open(WIDE_HEAD, values, FLOAT16, 1)) {
            assertThat(lastSlot(half, 1)).containsExactly(lastSlot(exact, 1));
        }
    }

    @Test
    void smallMatricesStayExact() {
        float[] values = TestPolicies.randomValues(TestPolicies.EVERYTHING, 0.3);
        try (Policy exact = open(TestPolicies.EVERYTHING, values, EXACT, 1);
                Policy half = open(TestPolicies.EVERYTHING, values, FLOAT16, 1)) {
            assertThat(lastSlot(half, 1)).containsExactly(lastSlot(exact, 1));
        }
    }

    /** Float16 has a relative error of up to 2^-11, and the logits are a few units. */
    private static void assertRounded(float[] actual, float[] exact) {
        assertThat(actual).isNotEqualTo(exact).containsExactly(exact, within(3e-3f));
    }

    private static void scale(float[] values, String name, float factor) {
        Parameter weight = WIDE_HEAD.layout().parameters().stream()
                .filter(each -> each.name().equals(name))
                .findFirst()
                .orElseThrow();
        for (int i = 0; i < weight.size(); i++) {
            values[(int) weight.offset() + i] *= factor;
        }
    }

    private static Policy open(TextShape shape, float[] values, DecodingPrecision type, int threads) {
        return shape.open(ComputeSettings.cpu(threads, 7).with(type), TestPolicies.source(values));
    }

    private static Policy adapted(Policy base) {
        Lora lora = new Lora(4, 1, LoraTargets.of(base.shape()).allLinear());
        return base.adapted(
                lora,
                TestPolicies.source(
                        Networks.values(AdapterLayout.of(base.shape(), lora).parameters())));
    }

    /** Returns the greedy log-probabilities of the last slot, whose row is in the remainder of a product. */
    private static float[] lastSlot(Policy policy, int count) {
        int[] slots = IntStream.range(0, count).toArray();
        SamplingSettings likeliest = new SamplingSettings(1, 1, 1, 0, TOKENS);
        float[] logp = new float[TOKENS];
        try (DecodingSession session = policy.session(new DecodingSpec(TOKENIZER, count, 16))) {
            session.isolate();
            try (DecodingSession.Prefix prefix = session.prefill(List.of(new int[] {5, 9, 14}))) {
                session.seat(prefix, new int[count], slots);
            }
            for (int token = 0; token < TOKENS; token++) {
                logp[token] = session.step(slots, new float[count], likeliest).logpPolicy()[count - 1];
            }
        }
        return logp;
    }
}
