package org.waggle.executor.engine.decoding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.waggle.common.data.Precision;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.data.Seed;
import org.waggle.common.failure.RunException;
import org.waggle.common.spi.DecodingSession;
import org.waggle.executor.engine.ComputeSettings;
import org.waggle.executor.engine.DecodingSpec;
import org.waggle.executor.engine.Policy;
import org.waggle.executor.engine.PrefillLimits;
import org.waggle.executor.engine.TextShape;
import org.waggle.executor.engine.TokenBatch;
import org.waggle.executor.engine.WeightSource;
import org.waggle.executor.engine.decoding.RandomSchedule.Play;
import org.waggle.executor.engine.network.Networks;
import org.waggle.executor.engine.network.TestPolicies;
import org.waggle.executor.engine.runtime.TorchRuntime;
import org.waggle.executor.model.architecture.LlamaConfig;
import org.waggle.executor.text.tokenizer.Tokenizer;

/** Prefill at an offset, in standard and other layers, and in each cache layout. */
@Tag("slow")
class AppendTest {
    private static final Tokenizer TOKENIZER = TestPolicies.goldenTokenizer();

    /** Prompt and observation lengths, around the sizes of padding, windows, chunks and spans. */
    private static final int[][] MIXED = {
        {5, 1, 0, 2, 15},
        {1, 127, 3},
        {17, 128, 0, 30},
        {3, 200},
        {140, 7, 64},
        {31, 63, 16},
        {2, 4, 4, 4, 4},
        {64, 9},
        {9, 33, 1},
        {16},
        {7, 12, 90}
    };

    static List<Arguments> models() {
        List<Arguments> models = new ArrayList<>();
        List<DecodingForm> onCpus = TorchRuntime.instance().kernels().isLoaded()
                ? List.of(DecodingForm.POOLED, DecodingForm.GROWING)
                : List.of(DecodingForm.GROWING);
        for (DecodingForm form :
                Stream.concat(onCpus.stream(), Stream.of(DecodingForm.FIXED)).toList()) {
            models.add(Arguments.of(Named.of("biases and head norms", TestPolicies.EVERYTHING), form));
            models.add(Arguments.of(Named.of("windows and multipliers", TestPolicies.VARIANT), form));
        }
        NetworkDecodingTest.shapes().forEach(shape -> onCpus.forEach(form -> models.add(Arguments.of(shape, form))));
        return models;
    }

    @AfterAll
    static void closeTokenizer() {
        TOKENIZER.close();
    }

    @ParameterizedTest
    @MethodSource("models")
    void turnsMatchScoringAndHaveTheSameBitsInAnySchedule(TextShape shape, DecodingForm form) {
        try (GeneratingPolicy policy = open(shape, Precision.FLOAT32)) {
            assertMatchesScoring(policy, invariantPlays(policy, form, MIXED), 2e-5f);
        }
    }

    @ParameterizedTest
    @MethodSource("models")
    void bfloat16StaysCloseToFloat32(TextShape shape, DecodingForm form) {
        try (GeneratingPolicy policy = open(shape, Precision.BFLOAT16)) {
            // A CPU with bfloat16 instructions does not decode with the kernels in this precision.
            DecodingForm own = form == DecodingForm.POOLED ? DecodingForm.fastest(policy) : form;
            assertMatchesScoring(policy, play(policy, own, 4, 0, new int[][] {{5, 20, 3}, {9, 2}}), 0.15f);
        }
    }

    /** With four or more query heads for each key head, rounding depends on padding; with fewer, on the thread. */
    static List<Named<TextShape>> groupedHeads() {
        return List.of(
                Named.of("groups of 7", new LlamaConfig(37, 32, 48, 1, 7, 1, 64, 2048, 10000, 1e-5, true).shape()),
                Named.of("groups of 3", new LlamaConfig(37, 32, 48, 1, 9, 3, 64, 2048, 10000, 1e-5, true).shape()),
                NetworkDecodingTest.family(
                        "gemma2",
                        "'num_key_value_heads': 1, 'head_dim': 16, 'sliding_window': 150, 'attn_logit_softcapping':"
                                + " 3"));
    }

    @ParameterizedTest
    @MethodSource("groupedHeads")
    void longContextsHaveTheSameBitsInAnyScheduleOnTwoThreads(TextShape shape) {
        int[][] lengths = {{20, 250, 9}, {100, 20, 30}, {200, 400, 9}, {150, 5, 40}, {330, 9, 30}, {5, 9}, {270, 7}};
        WeightSource weights =
                TestPolicies.source(Networks.values(shape.layout().parameters()));
        try (GeneratingPolicy policy = GeneratingPolicy.of(shape.open(ComputeSettings.cpu(2, 512), weights))) {
            assertMatchesScoring(policy, invariantPlays(policy, DecodingForm.GROWING, lengths), 2e-5f);
            if (policy.usesKernels()) {
                assertMatchesScoring(policy, invariantPlays(policy, DecodingForm.POOLED, lengths), 0);
            }
        }
    }

    /** oneDNN rounds wide products of many rows differently, so a step takes several calls. */
    @ParameterizedTest
    @MethodSource("wide")
    void aWideModelHasTheSameBitsAloneAndInManySlots(TextShape shape) {
        try (GeneratingPolicy policy = open(shape, Precision.FLOAT32)) {
            List<Float> alone = lastOfManySlots(policy, 1);
            assertThat(lastOfManySlots(policy, 128)).isEqualTo(alone);
        }
    }

    static List<Named<TextShape>> wide() {
        return List.of(
                Named.of("llama", DecodingTest.WIDE),
                Named.of(
                        "qwen3.5",
                        Networks.qwen35("'hidden_size': 1024, 'intermediate_size': 64, 'num_hidden_layers': 2,")));
    }

    @Test
    void shortAndIdleRowsShareARun() {
        assertThat(KeyRuns.of(new int[] {0, 5, 128, 0})).containsExactly(4, 128);
        assertThat(KeyRuns.of(new int[] {0, 70, 5, 129, 0, 160, 161, 9})).containsExactly(3, 3, 1, 1, 96, 160, 192, 32);
    }

    @Test
    void anAppendOfSeveralPassesEqualsOneSlotAtATime() {
        int[] slots = IntStream.range(0, 12).toArray();
        int[][] tokens = Arrays.stream(slots)
                .mapToObj(slot ->
                        IntStream.range(0, 190).map(i -> (slot + i * i) % 37).toArray())
                .toArray(int[][]::new);
        try (GeneratingPolicy policy = open(Networks.qwen35(""), Precision.FLOAT32);
                DecodingSession together = seated(policy, 12, 200);
                DecodingSession singly = seated(policy, 12, 200)) {
            together.append(slots, tokens);
            Arrays.stream(slots).forEach(slot -> singly.append(new int[] {slot}, new int[][] {tokens[slot]}));
            assertThat(entropies(together)).containsExactly(entropies(singly));
        }
    }

    @Test
    void passesAreNoLargerThanAPartOfAPrefill() {
        // 15 spans of 100 tokens fit with the first 512 of the 5,000; the other 4,488 take three passes.
        List<AppendPass.Span> spans = new ArrayList<>(Collections.nCopies(15, new AppendPass.Span(0, 1, new int[100])));
        spans.add(new AppendPass.Span(1, 1, new int[5000]));
        assertThat(AppendPass.of(spans, PrefillLimits.CHUNK_TOKENS, false)).hasSize(4);
    }

    @Test
    void theMinimumLengthCountsFromTheLastAppend() {
        SamplingSettings atLeastTwo = new SamplingSettings(1, 0, 1, 0, 2, 40, List.of());
        try (GeneratingPolicy policy = TestPolicies.golden();
                DecodingSession session = seated(policy, 1, 40)) {
            for (int[] appended : new int[][] {{}, {4, 5}, {}}) {
                session.append(new int[] {0}, new int[][] {appended});
                for (int token = 0; token < 3; token++) {
                    DecodingSession.Draw draw = session.step(new int[] {0}, new float[] {0.5f}, atLeastTwo);
                    // Excluding the end token raises the probability of the others.
                    assertThat(draw.logpSampled()[0] > draw.logpPolicy()[0]).isEqualTo(token < 2);
                }
            }
        }
    }

    @Test
    void anInvalidAppendChangesNoSlot() {
        try (GeneratingPolicy policy = open(TestPolicies.EVERYTHING, Precision.FLOAT32);
                DecodingSession session = seated(policy, 2, 8);
                DecodingSession untouched = seated(policy, 2, 8);
                DecodingSession empty = policy.session(new DecodingSpec(TOKENIZER, 1, 8))) {
            assertThatThrownBy(() -> session.append(new int[] {0, 1}, new int[][] {{1}, new int[5]}))
                    .isInstanceOf(RunException.class)
                    .hasMessage("Invalid append: 5 tokens after 3 (must leave room for a completion in 8)");
            assertThatThrownBy(() -> session.append(new int[] {0, 1}, new int[][] {{1}, {37}}))
                    .isInstanceOf(RunException.class)
                    .hasMessageStartingWith("Invalid token: 37");
            assertThatThrownBy(() -> session.append(new int[] {1, 1}, new int[][] {{1}, {2}}))
                    .hasMessage("Invalid slots: [1, 1] (must be distinct, one for each of 2 token arrays)");
            assertThatThrownBy(() -> empty.append(new int[] {0}, new int[][] {{1}}))
                    .hasMessage("Invalid slot: 0 (must be occupied)");
            assertThat(entropies(session)).containsExactly(entropies(untouched));
        }
    }

    @Test
    void aSlotCanBeFilledToTheLastLearnedPosition() {
        try (GeneratingPolicy policy = open(Networks.gpt2("'n_positions': 21,"), Precision.FLOAT32);
                DecodingSession session = seated(policy, 1, 21)) {
            session.append(new int[] {0}, new int[][] {new int[17]});
            TokenBatch whole = TokenBatch.of(List.of(Arrays.copyOf(new int[] {3, 1, 4}, 21)), new int[] {20});
            assertThat(entropies(session))
                    .containsExactly(policy.score(whole, 0.9).entropy(), within(2e-5f));
        }
    }

    private static GeneratingPolicy open(TextShape shape, Precision precision) {
        return GeneratingPolicy.of(NetworkDecodingTest.open(shape, precision));
    }

    private static DecodingSession seated(Policy policy, int slots, int maxLength) {
        DecodingSession session = policy.session(new DecodingSpec(TOKENIZER, slots, maxLength));
        try (DecodingSession.Prefix prefix = session.prefill(List.of(new int[] {3, 1, 4}))) {
            session.seat(prefix, new int[slots], IntStream.range(0, slots).toArray());
        }
        return session;
    }

    private static List<Float> lastOfManySlots(Policy policy, int count) {
        int[] slots = IntStream.range(0, count).toArray();
        List<Float> entropies = new ArrayList<>();
        try (DecodingSession session = policy.session(new DecodingSpec(TOKENIZER, count, 20))) {
            session.isolate();
            try (DecodingSession.Prefix prefix =
                    session.prefill(Collections.nCopies(Math.min(count, 30), new int[] {3, 1, 4}))) {
                session.seat(prefix, Arrays.stream(slots).map(slot -> slot % 30).toArray(), slots);
            }
            for (int turn = 0; turn < 2; turn++) {
                entropies.add(entropies(session)[count - 1]);
                entropies.add(entropies(session)[count - 1]);
                session.append(
                        slots, Collections.nCopies(count, new int[] {5, 9}).toArray(int[][]::new));
            }
        }
        return entropies;
    }

    private static float[] entropies(DecodingSession session) {
        int[] slots = IntStream.range(0, session.slots()).toArray();
        return session.step(slots, new float[slots.length], RandomSchedule.SETTINGS)
                .entropy();
    }

    /** Plays the sequences one at a time, then requires the same bits among reused slots and among moving ones. */
    private static List<Play> invariantPlays(GeneratingPolicy policy, DecodingForm form, int[][] lengths) {
        List<Play> alone = play(policy, form, 1, 0, lengths);
        for (int slots : new int[] {5, 19}) {
            List<Play> together = play(policy, form, slots, slots, lengths);
            for (int i = 0; i < lengths.length; i++) {
                assertThat(together.get(i).logp)
                        .as("%s in %d slots", Arrays.toString(lengths[i]), slots)
                        .isEqualTo(alone.get(i).logp);
            }
        }
        return alone;
    }

    private static List<Play> play(GeneratingPolicy policy, DecodingForm form, int slots, int seed, int[][] lengths) {
        List<Play> plays = Arrays.stream(lengths).map(Play::new).toList();
        int maxLength = Math.min(640, policy.shape().asText().maxPositions());
        try (CachedDecoding session =
                CachedDecoding.open(policy, form, new DecodingSpec(TOKENIZER, slots, maxLength))) {
            session.isolate();
            new RandomSchedule(session, new Seed(seed)).run(plays);
        }
        return plays;
    }

    private static void assertMatchesScoring(Policy policy, List<Play> plays, float tolerance) {
        for (Play play : plays) {
            int[] tokens = play.tokens.stream().mapToInt(Integer::intValue).toArray();
            float[] scored = policy.score(TokenBatch.of(List.of(tokens), new int[] {1}), 0.9)
                    .logp();
            assertThat(play.logp)
                    .isNotEmpty()
                    .allSatisfy(
                            (position, logp) -> assertThat(logp).isCloseTo(scored[position - 1], within(tolerance)));
        }
    }
}
