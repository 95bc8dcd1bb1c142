package org.waggle.common.data;

import java.util.List;

/**
 * One assistant turn of an episode.
 *
 * @param text the turn without its well-formed tool calls; malformed ones stay in it
 * @param calls in the order written; always empty in an episode without tools
 */
public record Action(String text, List<ToolCall> calls) {
    /** The tag that ends the reasoning block at the start of a turn. */
    public static final String END_OF_REASONING = "</think>";

    public Action {
        calls = List.copyOf(calls);
    }

    /** A turn without tool calls. */
    public Action(String text) {
        this(text, List.of());
    }

    /** Returns the text after the model's reasoning, without surrounding whitespace. */
    public String answer() {
        return Reasoning.after(text).strip();
    }
}
