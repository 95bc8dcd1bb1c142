package org.waggle.driver.report.health;

import java.util.Optional;
import org.waggle.common.message.Term;
import org.waggle.common.recipe.PhaseRecipe;
import org.waggle.common.warning.WarningKind;

/** Warns when every completion is truncated. */
record AllCutOff() implements Hint {
    /**
     * Excludes fixed-length completions, which are truncated on purpose, and distillation, which needs no whole ones.
     */
    @Override
    public boolean appliesTo(PhaseRecipe phase) {
        return phase.divergence().isEmpty()
                && phase.sampling().stream().allMatch(settings -> settings.minTokens() < settings.maxTokens());
    }

    @Override
    public WarningKind kind() {
        return WarningKind.ALL_TRUNCATED;
    }

    @Override
    public Optional<String> seenIn(RecentMetrics recent) {
        String limit = Term.KEY.of("max-tokens");
        boolean isAllCut = recent.nowIs("completions/clipped_ratio", share -> share >= 1);
        if (isAllCut && recent.nowIs("episodes/turns", turns -> turns > 0)) {
            return Optional.of("every episode is cut off; see end_reason in the view turns, and raise " + limit
                    + ", episodes.max-turns, episodes.max-turn-tokens or, for truncated, the environment's own"
                    + " limit (such as max_tool_calling_iterations)");
        }
        return isAllCut
                ? Optional.of("every completion is truncated at " + limit + "; raise " + limit
                        + ", or run more SFT so that the model learns to stop")
                : Optional.empty();
    }
}
