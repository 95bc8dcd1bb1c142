package org.waggle.driver.report.health;

import java.util.Optional;
import org.waggle.common.message.Term;
import org.waggle.common.recipe.Components;
import org.waggle.common.recipe.PhaseRecipe;
import org.waggle.common.warning.WarningKind;
import org.waggle.driver.train.rollout.TruncatedCredit;
import org.waggle.executor.learn.advantage.MaskTruncated;

/**
 * Warns when a good part of a verifier's credit goes to truncated completions. A few of them end in the right number by
 * chance in any run.
 *
 * @param phase the name of the phase that it watches
 */
record RewardedTruncation(String phase, String channel) implements Hint {
    private static final int MIN_COMPLETIONS = 2;
    private static final double MIN_SHARE_OF_BATCH = 0.05;
    private static final double MIN_SHARE_OF_CREDIT = 0.2;

    @Override
    public WarningKind kind() {
        return WarningKind.REWARDED_TRUNCATION;
    }

    /** Excludes phases that truncate on purpose, or do not train on truncated completions. */
    @Override
    public boolean appliesTo(PhaseRecipe other) {
        return other.name().equals(phase)
                && new AllCutOff().appliesTo(other)
                && Components.find(other, MaskTruncated.class).isEmpty();
    }

    @Override
    public Optional<String> seenIn(RecentMetrics recent) {
        double share = recent.now(TruncatedCredit.PREFIX + channel).orElse(0);
        long count = Math.round(share * recent.now("completions/count").orElse(0));
        return count >= MIN_COMPLETIONS
                        && share >= MIN_SHARE_OF_BATCH
                        && recent.nowIs("reward/" + channel, credit -> share >= MIN_SHARE_OF_CREDIT * credit)
                ? Optional.of(("the reward %s gave its full score to %d truncated completions, so the model is rewarded"
                                + " for not stopping; raise " + Term.KEY.of("max-tokens")
                                + ", set a stop string, or gate it on the reward finished")
                        .formatted(channel, count))
                : Optional.empty();
    }
}
