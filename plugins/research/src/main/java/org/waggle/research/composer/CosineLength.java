package org.waggle.research.composer;

import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Group;
import org.waggle.common.data.Scores;
import org.waggle.common.failure.Check;
import org.waggle.common.spi.Composer;
import org.waggle.common.spi.StepContext;

/**
 * Shapes another composer's reward by length. With n sampled tokens, the sampler's limit L and {@code f = (1 - cos(π n
 * / L)) / 2},
 *
 * <pre>{@code r' = 2 f r where r >= threshold,    -f below,    too-long where n = L}</pre>
 *
 * so longer reasoning is rewarded in correct completions and penalized in incorrect ones. Paper: Light-IF
 * (arXiv:2508.03178).
 */
@Doc("Cosine length shaping: rewards length in correct completions and penalizes it in incorrect ones.")
public record CosineLength(
        @Default("0.2") @Doc("Minimum reward of a correct completion.")
        double threshold,

        @Default("-2") @Doc("Reward of a completion that reaches the maximum length.")
        double tooLong,

        @Default("weighted-sum") @Doc("Composer that computes the reward before length shaping.")
        Composer composer,

        @Default("[]")
        @Doc("Reward channels whose lowest score is compared with the threshold, in place of the composed reward. If"
                + " neither key is given: those that check the ground truth, else the only one about the content.")
        List<String> verifiers)
        implements Composer {
    public CosineLength {
        Check.that(Double.isFinite(threshold), "threshold", threshold, "must be finite");
        Check.that(Double.isFinite(tooLong), "too-long", tooLong, "must be finite");
        verifiers = List.copyOf(verifiers);
    }

    @Override
    public double[] compose(Group group, SortedMap<String, Scores> channels, StepContext context) {
        double[] rewards = composer.compose(group, channels, context);
        for (int i = 0; i < rewards.length; i++) {
            double share = (double) group.completions().get(i).sampledLength()
                    / group.settings().maxTokens();
            double factor = (1 - Math.cos(Math.PI * share)) / 2;
            boolean isCorrect = Scores.lowest(channels, verifiers, i).orElse(rewards[i]) >= threshold;
            double weighed = isCorrect ? 2 * factor * rewards[i] : -factor;
            rewards[i] = share >= 1 ? tooLong : weighed;
        }
        return rewards;
    }

    @Override
    public boolean uses(String channel) {
        return composer.uses(channel);
    }

    @Override
    public String objection(Collection<String> channels) {
        return composer.objection(channels);
    }
}
