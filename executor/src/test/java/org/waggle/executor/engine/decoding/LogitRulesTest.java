package org.waggle.executor.engine.decoding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.waggle.common.data.Precision;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.spi.DecodingSession;
import org.waggle.common.spi.DecodingSession.Bias;
import org.waggle.common.spi.DecodingSession.Candidates;
import org.waggle.common.spi.DecodingSession.Draw;
import org.waggle.executor.engine.DecodingSpec;
import org.waggle.executor.engine.KvCache;
import org.waggle.executor.engine.LogitRules;
import org.waggle.executor.engine.network.TestPolicies;
import org.waggle.executor.text.tokenizer.Tokenizer;

/** {@code RepetitionPenaltyTest} compares the penalty's values with those of transformers. */
class LogitRulesTest {
    private static final Tokenizer TOKENIZER = TestPolicies.goldenTokenizer();
    private static final GeneratingPolicy POLICY =
            GeneratingPolicy.of(NetworkDecodingTest.open(TestPolicies.EVERYTHING, Precision.FLOAT32));
    private static final SamplingSettings GREEDY = new SamplingSettings(0, 0, 1, 0, 20);
    private static final SamplingSettings SAMPLED = new SamplingSettings(0.9, 0, 1, 0, 20);
    private static final LogitRules PENALTY = rules(3, List.of(), List.of());
    private static final int[] PROMPT = {3, 1, 4, 1, 5};
    private static final int[] FIRST = {0};
    private static final float[] HALF = {0.5f};

    @AfterAll
    static void close() {
        POLICY.close();
        TOKENIZER.close();
    }

    static Stream<DecodingForm> forms() {
        return Stream.of(DecodingForm.fastest(POLICY), DecodingForm.GROWING, DecodingForm.FIXED, DecodingForm.PAGED)
                .distinct();
    }

    @ParameterizedTest
    @MethodSource("forms")
    void thePenaltyFollowsForkedForcedAppendedAndReseatedSlots(DecodingForm form) {
        try (DecodingSession session = open(form, PENALTY)) {
            seat(session, 1, 20, 21, 22, 23, 24, 25, 26, 27);
            seat(session, 0, PROMPT);
            int drawn = session.step(FIRST, HALF, SAMPLED).tokens()[0];
            session.fork(FIRST, new int[] {2});
            session.force(0, 13);
            session.append(new int[] {2}, new int[][] {{30, 31}});
            seat(session, 1, PROMPT);
            float[] logp = session.step(new int[] {0, 1, 2}, new float[] {0.5f, 0.5f, 0.5f}, SAMPLED)
                    .logpSampled();

            assertThat(logp)
                    .containsExactly(
                            new float[] {
                                first(PENALTY, SAMPLED, 3, 1, 4, 1, 5, 13).logpSampled()[0],
                                first(PENALTY, SAMPLED, PROMPT).logpSampled()[0],
                                first(PENALTY, SAMPLED, 3, 1, 4, 1, 5, drawn, 30, 31)
                                        .logpSampled()[0]
                            },
                            within(2e-5f));
        }
    }

    @Test
    void greedyDecodingTakesTheBestTokenThatIsNotSuppressedAndReportsThePolicysScores() {
        Candidates best = peek(LogitRules.NONE, 3, 1);
        Draw draw = first(rules(1, List.of(best.tokens()[0], -1, 9999), List.of(best.tokens()[1])), GREEDY, PROMPT);

        assertThat(draw.tokens()).containsExactly(best.tokens()[2]);
        assertThat(draw.logpPolicy()[0]).isCloseTo(best.logp()[2], within(1e-5f));
        assertThat(draw.entropy()[0]).isCloseTo(best.entropy(), within(1e-5f));
    }

    @Test
    void tokensThatAreSuppressedFirstAreSoAtTheStartOfEachTurn() {
        List<Integer> allBut7 = IntStream.range(0, POLICY.shape().vocabulary())
                .filter(token -> token != 7)
                .boxed()
                .toList();
        try (DecodingSession session = open(DecodingForm.fastest(POLICY), rules(1, List.of(), allBut7))) {
            seat(session, 0, PROMPT);
            for (int turn = 0; turn < 2; turn++) {
                Draw draw = session.step(FIRST, HALF, SAMPLED);
                assertThat(draw.tokens()).containsExactly(7);
                assertThat(draw.logpSampled()).containsExactly(0);
                Draw next = session.step(FIRST, HALF, SAMPLED);
                assertThat(next.logpSampled()).containsExactly(next.logpPolicy(), within(1e-6f));
                session.append(FIRST, new int[][] {{9}});
            }
        }
    }

    @Test
    void aSamplerThatListsTheAllowedTokensChoosesByThePolicy() {
        List<Bias> labels = List.of(Bias.allowing(3, 8));
        try (DecodingSession ruled = open(DecodingForm.fastest(POLICY), rules(3, List.of(3, 8), List.of()));
                DecodingSession plain = open(DecodingForm.fastest(POLICY), LogitRules.NONE)) {
            seat(ruled, 0, PROMPT);
            seat(plain, 0, PROMPT);

            assertThat(ruled.step(FIRST, HALF, SAMPLED, labels))
                    .usingRecursiveComparison()
                    .isEqualTo(plain.step(FIRST, HALF, SAMPLED, labels));
        }
    }

    @Test
    void aSmallerVocabularyRenormalizesThePolicyOverItsRows() {
        Candidates all = peek(LogitRules.NONE, POLICY.shape().vocabulary(), 0.9);
        double[] p = new double[10];
        IntStream.range(0, all.tokens().length)
                .filter(i -> all.tokens()[i] < p.length)
                .forEach(i -> p[all.tokens()[i]] = Math.exp(all.logp()[i]));
        double sum = IntStream.range(0, p.length).mapToDouble(i -> p[i]).sum();
        try (DecodingSession session = open(DecodingForm.fastest(POLICY), LogitRules.within(p.length))) {
            seat(session, 0, PROMPT);
            Draw last = session.step(FIRST, new float[] {0.999_999f}, SAMPLED);

            assertThat(last.tokens()).containsExactly(9);
            assertThat(new float[] {last.logpPolicy()[0], last.logpSampled()[0]})
                    .containsOnly(new float[] {(float) Math.log(p[9] / sum)}, within(1e-5f));
        }
        assertThat(peek(LogitRules.within(p.length), 20, 1).tokens())
                .containsExactlyInAnyOrder(IntStream.range(0, p.length).toArray());
    }

    @Test
    void aSlotHasTheSameBitsAloneAndBesideOthers() {
        LogitRules rules = new LogitRules(30, 1.3, List.of(2), List.of(6));
        try (DecodingSession alone = open(DecodingForm.fastest(POLICY), rules);
                DecodingSession beside = open(DecodingForm.fastest(POLICY), rules)) {
            List.of(alone, beside).forEach(DecodingSession::isolate);
            List.of(alone, beside).forEach(session -> seat(session, 0, PROMPT));
            for (int token = 0; token < 6; token++) {
                seat(beside, 1, 9, token);

                assertThat(beside.step(new int[] {1, 0}, new float[] {0.1f, 0.5f}, SAMPLED)
                                .logpSampled()[1])
                        .isEqualTo(alone.step(FIRST, HALF, SAMPLED).logpSampled()[0]);
            }
        }
    }

    @Test
    void rulesWithoutAnEffectKeepTheFusedStep() {
        assertThat(Stream.of(LogitRules.NONE, LogitRules.within(37), rules(1, List.of(37), List.of(-1))))
                .allMatch(rules -> new SlotRules(rules, 37, new SlotTable(1)).isEmpty());
    }

    private static LogitRules rules(double penalty, List<Integer> suppressed, List<Integer> suppressedFirst) {
        return new LogitRules(LogitRules.NONE.vocabulary(), penalty, suppressed, suppressedFirst);
    }

    private static DecodingSession open(DecodingForm form, LogitRules rules) {
        return CachedDecoding.open(POLICY, form, new DecodingSpec(TOKENIZER, 4, 20, KvCache.NO_LIMIT, rules));
    }

    private static void seat(DecodingSession session, int slot, int... prompt) {
        try (DecodingSession.Prefix prefix = session.prefill(List.of(prompt))) {
            session.seat(prefix, FIRST, new int[] {slot});
        }
    }

    private static Draw first(LogitRules rules, SamplingSettings settings, int... prompt) {
        try (DecodingSession session = open(DecodingForm.GROWING, rules)) {
            seat(session, 0, prompt);
            return session.step(FIRST, HALF, settings);
        }
    }

    private static Candidates peek(LogitRules rules, int top, double temperature) {
        try (DecodingSession session = open(DecodingForm.GROWING, rules)) {
            seat(session, 0, PROMPT);
            return session.peek(FIRST, top, List.of(new int[0]), temperature).get(0);
        }
    }
}
