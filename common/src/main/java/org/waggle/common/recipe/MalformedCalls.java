package org.waggle.common.recipe;

import org.waggle.common.data.Action;

/** What follows a turn with a tool call that cannot be parsed. */
public enum MalformedCalls {
    /** The policy observes an error and may try again. The turn's other calls run. */
    OBSERVE,
    /** The whole turn is treated as plain text without tool calls, which ends a tool-use episode, as in TRL. */
    END;

    /**
     * Returns the action to send to the environment. This is {@code parsed}, except that {@code END} replaces a turn
     * that has a malformed call by its raw {@code text}.
     */
    public Action applied(Action parsed, String text) {
        return this == END
                        && parsed.calls().stream()
                                .anyMatch(call -> !call.error().isEmpty())
                ? new Action(text)
                : parsed;
    }
}
