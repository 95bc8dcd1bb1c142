package org.waggle.driver.hint;

import java.util.Optional;
import org.waggle.common.recipe.PhaseRecipe;

/** The selector rejected every completion of a step, so the step made no update. */
record NothingSelected() implements Hint {
    @Override
    public Optional<String> seenIn(Recent recent) {
        return recent.nowIs("selected_ratio", share -> share == 0)
                ? Optional.of(
                        "no sample was selected: nothing is trained on; compare the rewards with what the phase's selector requires")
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
