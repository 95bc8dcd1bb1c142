package org.waggle.executor.prompt;

import java.util.Optional;
import java.util.stream.Stream;

/**
 * The end of a generation prompt that decides whether the model reasons: it opens a reasoning block, or closes an empty
 * one.
 *
 * @param text the tags, with the whitespace between and after them
 */
record ReasoningCue(ReasoningTags tags, String text) {
    /** Returns the cue that a prompt ends in; empty if the prompt leaves reasoning to the model. */
    static Optional<ReasoningCue> of(String prompt) {
        String stripped = prompt.stripTrailing();
        return Stream.of(ReasoningTags.values())
                .filter(tags -> stripped.endsWith(tags.opening()) || stripped.endsWith(tags.closing()))
                .findFirst()
                .map(tags -> new ReasoningCue(tags, prompt.substring(begin(stripped, tags))));
    }

    private static int begin(String prompt, ReasoningTags tags) {
        int end = prompt.length()
                - (prompt.endsWith(tags.closing()) ? tags.closing().length() : 0);
        String before = prompt.substring(0, end).stripTrailing();
        return before.endsWith(tags.opening())
                ? before.length() - tags.opening().length()
                : end;
    }

    /** Whether it turns reasoning off. */
    boolean isClosed() {
        return text.contains(tags.closing());
    }

    /** Rewrites a turn so that it follows this cue: it repeats none of it, and closes a block that the cue opens. */
    String continuedBy(String turn) {
        if (isClosed()) {
            return tags.withoutEmptyBlock(turn);
        }
        String stripped = turn.stripLeading();
        if (stripped.startsWith(tags.opening())) {
            return stripped.substring((stripped.startsWith(text) ? text : tags.opening()).length());
        }
        return tags.continuesBlock(turn) ? turn : tags.endOfEmpty() + stripped;
    }
}
