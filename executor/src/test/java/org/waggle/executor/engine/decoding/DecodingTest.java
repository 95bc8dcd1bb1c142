package org.waggle.executor.engine.decoding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.data.Seed;
import org.waggle.common.failure.RunException;
import org.waggle.common.spi.DecodingSession;
import org.waggle.executor.engine.DecodingSpec;
import org.waggle.executor.engine.TextShape;
import org.waggle.executor.engine.TokenBatch;
import org.waggle.executor.engine.TokenScores;
import org.waggle.executor.engine.network.TestPolicies;
import org.waggle.executor.model.architecture.LlamaConfig;
import org.waggle.executor.text.tokenizer.Tokenizer;

/** Generation with a cache. */
@Tag("slow")
class DecodingTest {
    private static final TextShape SMALL = new LlamaConfig(37, 32, 48, 2, 4, 2, 8, 256, 10000, 1e-5, true).shape();
    private static final TextShape WIDE_HEAD =
            new LlamaConfig(37, 32, 48, 2, 2, 1, 24, 256, 10000, 1e-5, false).shape();
    private static final TextShape EACH_ITS_OWN =
            new LlamaConfig(37, 64, 96, 2, 4, 4, 16, 256, 10000, 1e-5, true).shape();
    static final TextShape WIDE = new LlamaConfig(37, 576, 480, 1, 2, 1, 64, 256, 10000, 1e-5, true).shape();
    private static final SamplingSettings SETTINGS = new SamplingSettings(0.9, 0, 1, 0, 40);
    private static final SamplingSettings FILTERED = new SamplingSettings(1.1, 20, 0.9, 0.02, 40);

    static List<TextShape> shapes() {
        return List.of(SMALL, WIDE_HEAD, EACH_ITS_OWN, TestPolicies.EVERYTHING, TestPolicies.VARIANT);
    }

    /** A drawn completion. */
    private record Text(List<Integer> tokens, List<Float> logp, List<Float> entropy) {
        Text() {
            this(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
        }
    }

    @ParameterizedTest
    @MethodSource("shapes")
    void aSequenceHasTheSameBitsAloneAndAmongOthers(TextShape shape) {
        try (GeneratingPolicy policy = TestPolicies.random(shape, 0.3)) {
            Text alone = completions(policy, 1, SETTINGS).get(0);
            for (int batch : new int[] {2, 3, 5, 8, 13, 33, 64, 128}) {
                assertThat(completions(policy, batch, SETTINGS).get(0))
                        .as("%d sequences", batch)
                        .isEqualTo(alone);
            }
        }
    }

    @ParameterizedTest
    @MethodSource("shapes")
    void aCriticChangesNothingOfWhatIsDrawn(TextShape shape) {
        try (GeneratingPolicy policy = TestPolicies.random(shape, 0.3);
                GeneratingPolicy withCritic =
                        TestPolicies.random(shape.withValues(1).withValueBias(), 0.3)) {
            assertThat(completions(withCritic, 3, SETTINGS)).isEqualTo(completions(policy, 3, SETTINGS));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 7, 70})
    void aSequenceHasTheSameBitsWhateverTheLengthOfItsNeighbours(int length) {
        int[] prompt = prompt(0);
        int[] other = IntStream.range(0, length).map(i -> i % 30).toArray();
        try (GeneratingPolicy policy = TestPolicies.random(SMALL, 0.3);
                Tokenizer tokenizer = TestPolicies.goldenTokenizer()) {
            Text alone = complete(policy, tokenizer, List.of(prompt), SETTINGS).get(0);
            assertThat(complete(policy, tokenizer, List.of(prompt, other), SETTINGS)
                            .get(0))
                    .isEqualTo(alone);
        }
    }

    /** Without padding rows, oneDNN would round the prefill of a short prompt as a product of few rows. */
    @Test
    void aPromptOfAWideModelHasTheSameBitsAloneAndAmongOthers() {
        try (GeneratingPolicy policy = TestPolicies.random(WIDE, 0.1);
                Tokenizer tokenizer = TestPolicies.goldenTokenizer()) {
            for (int length : new int[] {20, 40, 70}) {
                int[] prompt = IntStream.range(0, length).map(i -> i * 7 % 37).toArray();
                assertThat(complete(policy, tokenizer, List.of(prompt), SETTINGS)
                                .get(0))
                        .isEqualTo(complete(policy, tokenizer, Collections.nCopies(5, prompt), SETTINGS)
                                .get(0));
            }
        }
    }

    @ParameterizedTest
    @MethodSource("shapes")
    void logProbabilitiesOfTheCacheAreThoseOfTheWholeSequence(TextShape shape) {
        try (GeneratingPolicy policy = TestPolicies.random(shape, 0.3)) {
            List<Text> texts = completions(policy, 5, FILTERED);
            for (int i = 0; i < texts.size(); i++) {
                int[] prompt = prompt(i);
                int[] tokens = texts.get(i).tokens().stream()
                        .mapToInt(Integer::intValue)
                        .toArray();
                int[] all = Arrays.copyOf(prompt, prompt.length + tokens.length);
                System.arraycopy(tokens, 0, all, prompt.length, tokens.length);
                TokenScores scores =
                        policy.score(TokenBatch.of(List.of(all), new int[] {prompt.length}), FILTERED.temperature());
                for (int t = 0; t < tokens.length; t++) {
                    assertThat(scores.logp()[t]).isCloseTo(texts.get(i).logp().get(t), within(2e-5f));
                    assertThat(scores.entropy()[t])
                            .isCloseTo(texts.get(i).entropy().get(t), within(2e-5f));
                }
            }
        }
    }

    /** On a CPU too: only where the numbers lie, and which operators make them, is a GPU's. */
    @ParameterizedTest
    @MethodSource("shapes")
    void aPagedCacheGivesTheSameCompletions(TextShape shape) {
        List<int[]> prompts =
                IntStream.range(0, 9).mapToObj(DecodingTest::prompt).toList();
        try (GeneratingPolicy policy = TestPolicies.random(shape, 0.3);
                Tokenizer tokenizer = TestPolicies.goldenTokenizer()) {
            List<Text> expected = complete(policy, tokenizer, DecodingForm.GROWING, prompts, FILTERED);
            List<Text> actual = complete(policy, tokenizer, DecodingForm.PAGED, prompts, FILTERED);
            for (int i = 0; i < expected.size(); i++) {
                assertThat(actual.get(i).tokens()).isEqualTo(expected.get(i).tokens());
                for (int t = 0; t < expected.get(i).tokens().size(); t++) {
                    assertThat(actual.get(i).logp().get(t))
                            .isCloseTo(expected.get(i).logp().get(t), within(2e-5f));
                    assertThat(actual.get(i).entropy().get(t))
                            .isCloseTo(expected.get(i).entropy().get(t), within(2e-5f));
                }
            }
        }
    }

    @Test
    void promptsOfSeveralPartsCanBeSeatedRepeatedly() {
        // Three parts, padded or packed.
        List<int[]> prompts = IntStream.range(0, 30)
                .mapToObj(i -> IntStream.range(0, 200).map(j -> (i + j) % 37).toArray())
                .toList();
        int[] slots = IntStream.range(0, 30).toArray();
        try (GeneratingPolicy policy = TestPolicies.random(SMALL, 0.3);
                CachedDecoding session =
                        CachedDecoding.open(policy, new DecodingSpec(TestPolicies.goldenTokenizer(), 30, 210));
                DecodingSession.Prefix prefix = session.prefill(prompts)) {
            TokenBatch batch = TokenBatch.of(prompts.stream()
                    .map(prompt -> new TokenBatch.Family(prompt, List.of(new int[1])))
                    .toList());
            float[] expected = policy.score(batch, SETTINGS.temperature()).entropy();
            for (int seating = 0; seating < 3; seating++) {
                session.seat(prefix, slots, slots);
                assertThat(session.step(slots, new float[30], SETTINGS).entropy())
                        .containsExactly(expected, within(1e-4f));
            }
        }
    }

    @Test
    void aSlotThatIsSeatedAgainForgetsWhatItHeld() {
        try (GeneratingPolicy policy = TestPolicies.random(SMALL, 0.3);
                Tokenizer tokenizer = TestPolicies.goldenTokenizer();
                CachedDecoding session = CachedDecoding.open(policy, new DecodingSpec(tokenizer, 4, 64));
                DecodingSession.Prefix prefix = session.prefill(List.of(prompt(0), prompt(1)))) {
            Text first = run(session, prefix, 0, 2, 20);
            run(session, prefix, 1, 2, 30);
            assertThat(run(session, prefix, 0, 2, 20)).isEqualTo(first);
        }
    }

    @Test
    void slotsThatAreNotSteppedKeepTheirPlace() {
        try (GeneratingPolicy policy = TestPolicies.random(SMALL, 0.3);
                Tokenizer tokenizer = TestPolicies.goldenTokenizer();
                CachedDecoding session = CachedDecoding.open(policy, new DecodingSpec(tokenizer, 16, 64));
                DecodingSession.Prefix prefix = session.prefill(List.of(prompt(0), prompt(1)))) {
            Text expected = run(session, prefix, 0, 15, 12);
            session.seat(prefix, new int[] {0, 1, 1}, new int[] {15, 3, 4});
            Text actual = new Text();
            for (int token = 0; token < 12; token++) {
                step(session, 15, token, actual);
                step(session, 3, token, new Text());
            }
            assertThat(actual).isEqualTo(expected);
        }
    }

    /** The long prompt spans two blocks of the prefill, and waits while only the start of the cache is read. */
    @Test
    void aSlidingWindowHoldsForALongPromptInAnIdleSlot() {
        int[] prompt = IntStream.range(0, 131).map(i -> i * 7 % 37).toArray();
        try (GeneratingPolicy policy = TestPolicies.random(TestPolicies.VARIANT, 0.3);
                Tokenizer tokenizer = TestPolicies.goldenTokenizer();
                CachedDecoding session = CachedDecoding.open(policy, new DecodingSpec(tokenizer, 4, 256));
                DecodingSession.Prefix prefix = session.prefill(List.of(prompt, prompt(0)))) {
            session.seat(prefix, new int[] {0, 1}, new int[] {0, 1});
            Text text = new Text();
            for (int token = 0; token < 4; token++) {
                step(session, 0, token, text);
                step(session, 1, token, new Text());
            }
            int[] tokens = text.tokens().stream().mapToInt(Integer::intValue).toArray();
            TokenBatch whole = TokenBatch.of(List.of(new TokenBatch.Family(prompt, List.of(tokens))));
            assertThat(policy.score(whole, SETTINGS.temperature()).logp())
                    .containsExactly(text.logp().toArray(Float[]::new), within(2e-5f));
        }
    }

    @Test
    void aForcedTokenContinuesFromThere() {
        try (GeneratingPolicy policy = TestPolicies.random(SMALL, 0.3);
                Tokenizer tokenizer = TestPolicies.goldenTokenizer();
                CachedDecoding session = CachedDecoding.open(policy, new DecodingSpec(tokenizer, 4, 64));
                DecodingSession.Prefix prefix = session.prefill(List.of(prompt(0)))) {
            session.seat(prefix, new int[] {0}, new int[] {0});
            assertThatThrownBy(() -> session.force(0, 9)).hasMessageContaining("Invalid slot: 0");
            step(session, 0, 0, new Text());
            session.force(0, 9);
            Text drawn = new Text();
            step(session, 0, 1, drawn);
            int[] all = Arrays.copyOf(prompt(0), prompt(0).length + 2);
            all[all.length - 2] = 9;
            all[all.length - 1] = drawn.tokens().get(0);
            TokenScores scores =
                    policy.score(TokenBatch.of(List.of(all), new int[] {all.length - 1}), SETTINGS.temperature());
            assertThat(scores.logp()[0]).isCloseTo(drawn.logp().get(0), within(2e-5f));
        }
    }

    @Test
    void aSlotCanBeFilledToTheLastPlaceAndNoFurther() {
        try (GeneratingPolicy policy = TestPolicies.random(SMALL, 0.3);
                Tokenizer tokenizer = TestPolicies.goldenTokenizer();
                CachedDecoding session = CachedDecoding.open(policy, new DecodingSpec(tokenizer, 1, 32));
                DecodingSession.Prefix prefix = session.prefill(List.of(prompt(0)))) {
            run(session, prefix, 0, 0, 32 - prompt(0).length);
            assertThatThrownBy(() -> step(session, 0, 0, new Text()))
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessageContaining("must be occupied and hold fewer than 32 tokens, holds 32");
            assertThatThrownBy(() -> session.prefill(List.of(new int[32])))
                    .isInstanceOf(RunException.class)
                    .hasMessageContaining("Invalid prompt: 32 tokens");
        }
    }

    @Test
    void aSessionLongerThanTheModelIsRefused() {
        try (GeneratingPolicy policy = TestPolicies.random(SMALL, 0.3);
                Tokenizer tokenizer = TestPolicies.goldenTokenizer()) {
            assertThatThrownBy(() -> CachedDecoding.open(policy, new DecodingSpec(tokenizer, 4, 257)))
                    .isInstanceOf(RunException.class)
                    .hasMessageContaining("at most the model's context length 256");
        }
    }

    private static List<Text> completions(GeneratingPolicy policy, int count, SamplingSettings settings) {
        try (Tokenizer tokenizer = TestPolicies.goldenTokenizer()) {
            return complete(
                    policy,
                    tokenizer,
                    IntStream.range(0, count).mapToObj(DecodingTest::prompt).toList(),
                    settings);
        }
    }

    /** Steps all sequences; the i-th stops after 6 + 5 i mod 30 tokens, so that slots are gathered on the way. */
    private static List<Text> complete(
            GeneratingPolicy policy, Tokenizer tokenizer, List<int[]> prompts, SamplingSettings settings) {
        return complete(policy, tokenizer, DecodingForm.fastest(policy), prompts, settings);
    }

    private static List<Text> complete(
            GeneratingPolicy policy,
            Tokenizer tokenizer,
            DecodingForm form,
            List<int[]> prompts,
            SamplingSettings settings) {
        int count = prompts.size();
        List<Text> texts = IntStream.range(0, count).mapToObj(i -> new Text()).toList();
        int[] rows = IntStream.range(0, count).toArray();
        List<Integer> slots = new ArrayList<>(IntStream.range(0, count).boxed().toList());
        Collections.reverse(slots);
        try (CachedDecoding session = CachedDecoding.open(policy, form, new DecodingSpec(tokenizer, count, 128));
                DecodingSession.Prefix prefix = session.prefill(prompts)) {
            session.seat(
                    prefix, rows, slots.stream().mapToInt(Integer::intValue).toArray());
            for (int token = 0; token < 36; token++) {
                int now = token;
                int[] live = IntStream.range(0, count)
                        .filter(i -> i == 0 || now < 6 + 5 * i % 30)
                        .toArray();
                float[] uniforms = new float[live.length];
                for (int i = 0; i < live.length; i++) {
                    uniforms[i] = (float) new Seed(live[i]).at(token).uniform();
                }
                int[] stepped = Arrays.stream(live).map(slots::get).toArray();
                DecodingSession.Draw draw = session.step(stepped, uniforms, settings);
                for (int i = 0; i < live.length; i++) {
                    add(texts.get(live[i]), draw, i);
                }
            }
        }
        return texts;
    }

    private static Text run(CachedDecoding session, DecodingSession.Prefix prefix, int row, int slot, int tokens) {
        session.seat(prefix, new int[] {row}, new int[] {slot});
        Text text = new Text();
        for (int token = 0; token < tokens; token++) {
            step(session, slot, token, text);
        }
        return text;
    }

    private static void step(CachedDecoding session, int slot, int token, Text text) {
        float uniform = (float) new Seed(5).at(token).uniform();
        add(text, session.step(new int[] {slot}, new float[] {uniform}, SETTINGS), 0);
    }

    private static void add(Text text, DecodingSession.Draw draw, int index) {
        text.tokens().add(draw.tokens()[index]);
        text.logp().add(draw.logpPolicy()[index]);
        text.entropy().add(draw.entropy()[index]);
    }

    private static int[] prompt(int index) {
        return IntStream.range(0, 3 + index % 9)
                .map(i -> (index * 7 + i * 5) % 37)
                .toArray();
    }
}
