package org.waggle.driver.report.health;

import java.util.Optional;
import org.waggle.common.recipe.PhaseRecipe;
import org.waggle.common.warning.WarningKind;

/** Detects one training failure mode. To add one, write a record and list it in {@link Hints}. */
interface Hint {
    /** Returns the kind of warning under which the symptom is reported. */
    WarningKind kind();

    /** Returns the symptom and its remedy in one line if it is present at the latest step, and otherwise empty. */
    Optional<String> seenIn(RecentMetrics recent);

    /** Returns whether to check this hint in a phase; false if its symptom is normal there. */
    default boolean appliesTo(PhaseRecipe phase) {
        return true;
    }

    /** Returns whether a symptom that is present is probably chance. It then still explains other symptoms. */
    default boolean isPassing(RecentMetrics recent) {
        return false;
    }

    /** Returns whether {@code other} explains this hint's symptom. If so, only {@code other} is reported. */
    default boolean followsFrom(Hint other) {
        return false;
    }

    /** Extends a message from {@link #seenIn} with any advice that applies only when there is a run folder. */
    default String inRun(String text) {
        return text;
    }
}
