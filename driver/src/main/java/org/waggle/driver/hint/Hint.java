package org.waggle.driver.hint;

import java.util.Optional;
import org.waggle.common.recipe.PhaseRecipe;

/** Detects one training failure mode. To add one, write a record and list it in {@link Hints}. */
interface Hint {
    /** Returns the symptom and its remedy in one line if it is present at the latest step, and otherwise empty. */
    Optional<String> seenIn(RecentMetrics recent);

    /** False for a phase in which the symptom is normal. */
    default boolean appliesTo(PhaseRecipe phase) {
        return true;
    }

    /** True if another hint names the cause of this one, which is then left out. */
    default boolean followsFrom(Hint other) {
        return false;
    }

    /** Returns the text of {@link #seenIn} with any advice that needs a run folder. */
    default String inRun(String text) {
        return text;
    }
}
