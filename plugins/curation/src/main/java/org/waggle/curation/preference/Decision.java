package org.waggle.curation.preference;

import java.util.Locale;
import java.util.Map;

/**
 * The decision to keep, soften, flip or drop a pair.
 *
 * @param reason one of a few fixed phrases, by which pairs are counted
 * @param targets training targets of the output pair, after any flip, by column role
 */
record Decision(Action action, String reason, Map<String, Double> targets) {
    /** The change to a pair. */
    enum Action {
        KEPT,
        SOFTENED,
        FLIPPED,
        DROPPED;

        String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    Decision(Action action, String reason) {
        this(action, reason, Map.of());
    }

    /** Returns this decision, except that a pair whose label would be flipped is dropped instead. */
    Decision withoutFlip() {
        return action == Action.FLIPPED ? new Decision(Action.DROPPED, reason) : this;
    }
}
