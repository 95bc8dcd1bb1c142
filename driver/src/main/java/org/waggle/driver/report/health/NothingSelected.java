package org.waggle.driver.report.health;

import java.util.Optional;
import org.waggle.common.recipe.PhaseRecipe;
import org.waggle.common.warning.WarningKind;

/** Warns when the selector rejects every completion of a step, so that the step makes no update. */
record NothingSelected() implements Hint {
    @Override
    public WarningKind kind() {
        return WarningKind.NOTHING_SELECTED;
    }

    @Override
    public Optional<String> seenIn(RecentMetrics recent) {
        return recent.nowIs("selected_ratio", share -> share == 0)
                ? Optional.of(
                        "no sample was selected: the update is skipped; check that the rewards meet the conditions of"
                                + " the phase's selector")
                : Optional.empty();
    }

    @Override
    public boolean appliesTo(PhaseRecipe phase) {
        return phase.trains();
    }

    @Override
    public boolean followsFrom(Hint other) {
        return other instanceof EqualRewards;
    }
}
