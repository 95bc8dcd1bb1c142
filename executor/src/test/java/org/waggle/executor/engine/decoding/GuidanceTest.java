package org.waggle.executor.engine.decoding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.waggle.common.data.Precision;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.data.Seed;
import org.waggle.common.spi.DecodingSession;
import org.waggle.common.spi.DecodingSession.Bias;
import org.waggle.common.spi.DecodingSession.Candidates;
import org.waggle.common.spi.DecodingSession.Draw;
import org.waggle.executor.engine.DecodingSpec;
import org.waggle.executor.engine.TextShape;
import org.waggle.executor.engine.TokenBatch;
import org.waggle.executor.engine.network.TestPolicies;
import org.waggle.executor.text.tokenizer.Tokenizer;

/** Fork, peek and bias, in standard and other layers, and in each cache layout. */
class GuidanceTest {
    private static final String MODELS = "org.waggle.executor.engine.decoding.AppendTest#models";
    private static final Tokenizer TOKENIZER = TestPolicies.goldenTokenizer();
    private static final SamplingSettings SETTINGS = new SamplingSettings(0.9, 0, 1, 0, 20);
    private static final List<int[]> PROMPTS = List.of(new int[] {3, 1, 4, 1, 5}, new int[] {9, 2});
    private static final int[] BOTH = {0, 1};
    private static final int[] NO_TOKENS = {};

    @AfterAll
    static void closeTokenizer() {
        TOKENIZER.close();
    }

    @ParameterizedTest
    @MethodSource(MODELS)
    void forkedAndPeekedSlotsMatchScoringTheirWholeSequence(TextShape shape, DecodingForm form) {
        try (GeneratingPolicy policy = GeneratingPolicy.of(NetworkDecodingTest.open(shape, Precision.FLOAT32));
                DecodingSession session = seated(policy, form)) {
            session.step(BOTH, new float[2], SETTINGS, List.of(Bias.allowing(7), Bias.allowing(8)));
            // An exchange, and a copy into an empty slot, while the last tokens are still to be fed.
            session.fork(new int[] {1, 0, 0}, new int[] {0, 1, 5});
            session.peek(new int[] {5}, 1, List.of(NO_TOKENS), 1);
            Draw draw = session.step(
                    new int[] {0, 1, 5},
                    new float[3],
                    SETTINGS,
                    List.of(Bias.allowing(10), Bias.allowing(11), Bias.allowing(12)));
            session.force(1, 13);
            List<Candidates> next = session.peek(new int[] {5, 1}, 0, List.of(new int[] {6}, new int[] {2, 6}), 0.9);

            assertThat(draw.tokens()).containsExactly(10, 11, 12);
            assertThat(draw.logpSampled()).containsOnly(0);
            assertThat(new float[] {
                        draw.logpPolicy()[0],
                        draw.logpPolicy()[2],
                        next.get(0).logp()[0],
                        next.get(1).logp()[1]
                    })
                    .containsExactly(
                            new float[] {
                                logp(policy, 9, 2, 8, 10),
                                logp(policy, 3, 1, 4, 1, 5, 7, 12),
                                logp(policy, 3, 1, 4, 1, 5, 7, 12, 6),
                                logp(policy, 3, 1, 4, 1, 5, 7, 13, 6)
                            },
                            within(2e-5f));
        }
    }

    @Test
    void peeksAndZeroShiftsLeaveEveryBitOfTheSteps() {
        SamplingSettings filtered = new SamplingSettings(0.7, 9, 0.9, 0.01, 2, 20, List.of());
        Bias zero = new Bias(new int[] {4, 5}, new float[2], false);
        try (GeneratingPolicy policy = TestPolicies.golden();
                DecodingSession plain = seated(policy, DecodingForm.fastest(policy));
                DecodingSession guided = seated(policy, DecodingForm.fastest(policy))) {
            for (int step = 0; step < 6; step++) {
                float[] uniforms = {(float) new Seed(step).uniform(), 0.5f};
                SamplingSettings settings = step < 3 ? filtered : SETTINGS;
                if (step % 2 == 0) {
                    guided.peek(BOTH, 3, List.of(NO_TOKENS, NO_TOKENS), 1);
                }
                assertThat(guided.step(BOTH, uniforms, settings, List.of(zero, Bias.NONE)))
                        .usingRecursiveComparison()
                        .isEqualTo(plain.step(BOTH, uniforms, settings));
            }
        }
    }

    @Test
    void aBiasMultipliesProbabilitiesAndRenormalizes() {
        try (GeneratingPolicy policy = TestPolicies.golden();
                DecodingSession session = seated(policy, DecodingForm.fastest(policy))) {
            Candidates top =
                    session.peek(new int[] {0}, 2, List.of(NO_TOKENS), 0.9).get(0);
            double first = Math.exp(top.logp()[0]);
            double second = Math.exp(top.logp()[1]);
            session.fork(new int[] {0}, new int[] {1});
            float[] shifts = {-1, 30};

            Draw draw = session.step(
                    BOTH,
                    new float[] {0.5f, 0.5f},
                    SETTINGS,
                    List.of(
                            new Bias(top.tokens(), shifts, false),
                            new Bias(top.tokens(), new float[] {0, (float) Math.log(first / second)}, true)));

            assertThat(first).isGreaterThan(second);
            assertThat(draw.tokens()[0]).isEqualTo(top.tokens()[1]);
            assertThat(draw.logpPolicy()[0]).isCloseTo(top.logp()[1], within(1e-5f));
            assertThat(draw.entropy()[0]).isCloseTo(top.entropy(), within(1e-5f));
            assertThat(draw.logpSampled()).containsExactly(new float[] {0, (float) Math.log(0.5)}, within(1e-5f));
        }
    }

    @Test
    void invalidSlotsAndTokensAreRefused() {
        try (GeneratingPolicy policy = TestPolicies.golden();
                DecodingSession session = seated(policy, DecodingForm.fastest(policy))) {
            assertThatThrownBy(() -> session.fork(new int[] {4}, new int[] {0}))
                    .hasMessage("Invalid slot: 4 (must be occupied)");
            assertThatThrownBy(() -> session.fork(BOTH, new int[] {2, 2}))
                    .hasMessageStartingWith("Invalid slots: [2, 2]");
            assertThatThrownBy(() -> session.peek(new int[] {0}, 0, List.of(new int[] {-1}), 1))
                    .hasMessageStartingWith("Invalid token: -1");
        }
    }

    private static DecodingSession seated(GeneratingPolicy policy, DecodingForm form) {
        DecodingSession session = CachedDecoding.open(policy, form, new DecodingSpec(TOKENIZER, 6, 20));
        try (DecodingSession.Prefix prefix = session.prefill(PROMPTS)) {
            session.seat(prefix, BOTH, BOTH);
        }
        return session;
    }

    /** Returns the log-probability of the last token. */
    private static float logp(GeneratingPolicy policy, int... tokens) {
        return policy.score(TokenBatch.of(List.of(tokens), new int[] {tokens.length - 1}), 0.9)
                .logp()[0];
    }
}
