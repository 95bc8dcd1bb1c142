package org.waggle.executor.learn.advantage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.waggle.common.data.Attachment;
import org.waggle.common.data.Completion;
import org.waggle.common.data.ScoredGroup;
import org.waggle.common.spi.AdvantageEstimator;
import org.waggle.executor.Examples;
import org.waggle.executor.LocalBatch;

class GeneralizedAdvantageTest {
    /** A completion of two tokens with reward 1, of which the critic said 0.5 and 0.25; behind it it says anything. */
    private static ScoredGroup group() {
        Completion drawn = Examples.completion(1, "2");
        Completion judged = drawn.with(drawn.trace().with(new float[] {0.5f, 0.25f, 9}));
        ScoredGroup scored = Examples.scored(1);
        return new ScoredGroup(scored.group().with(List.of(judged)), scored.channels(), scored.rewards());
    }

    @Test
    void aTokenIsCreditedWithWhatCameBeyondWhatWasExpected() {
        GeneralizedAdvantage gae = new GeneralizedAdvantage(1, 0.5, false, 0, "", false);
        // Behind the last token 1 - 0.25; behind the first 0.25 - 0.5, and half of that.
        assertThat(gae.estimate(group())).isDeepEqualTo(new float[][] {{0.125f, 0.75f}});
        assertThat(gae.returns(group())).isDeepEqualTo(new float[][] {{0.625f, 1}});
    }

    @Test
    void withoutLookingAheadAndAtTheEndItIsTheNextValueOrTheReward() {
        assertThat(new GeneralizedAdvantage(0.5, 0, false, 0, "", false).returns(group()))
                .isDeepEqualTo(new float[][] {{0.125f, 1}});
        assertThat(new GeneralizedAdvantage(1, 1, false, 0, "", false).returns(group()))
                .isDeepEqualTo(new float[][] {{1, 1}});
    }

    @Test
    void eachTokenPaysItsOwnKlPenalty() {
        ScoredGroup plain = group();
        Completion drifted = plain.group()
                .completions()
                .get(0)
                .attaching(Completion.REFERENCE_LOG_RATIOS, Attachment.of(new float[] {2, -1}));
        ScoredGroup group = new ScoredGroup(plain.group().with(List.of(drifted)), plain.channels(), plain.rewards());

        // The token rewards are -0.25 × 2 and 1 + 0.25 × 1.
        assertThat(new GeneralizedAdvantage(1, 1, false, 0.25, "", false).returns(group))
                .isDeepEqualTo(new float[][] {{0.75f, 1.25f}});
    }

    @Test
    void theBatchIsWhitenedAndTheCriticDoesNotSeeIt() {
        AdvantageEstimator fitted = new GeneralizedAdvantage(1, 0.5, true, 0, "", false)
                .fittedTo(new LocalBatch(List.of(group())), Examples.CONTEXT);
        // 0.125 and 0.75 have the mean 0.4375 and the deviation 0.3125.
        assertThat(fitted.estimate(group())[0]).containsExactly(new float[] {-1, 1}, within(1e-6f));
        assertThat(fitted.returns(group())).isDeepEqualTo(new float[][] {{0.625f, 1}});
    }
}
