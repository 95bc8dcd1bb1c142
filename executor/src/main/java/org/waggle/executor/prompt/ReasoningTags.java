package org.waggle.executor.prompt;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The tags that enclose a reasoning block, and the whitespace that models write around them. */
enum ReasoningTags {
    THINK("<think>", "</think>", "\n", "\n\n"),
    CHANNEL("<|channel>thought", "<channel|>", "\n", ""),
    BRACKETS("[THINK]", "[/THINK]", "", ""),
    THINKING("<thinking>", "</thinking>", "\n", "\n\n"),
    THOUGHT("<thought>", "</thought>", "\n", "\n\n"),
    REASONING("<reasoning>", "</reasoning>", "\n", "\n\n");

    private final String opening;
    private final String closing;
    private final String inside;
    private final String after;
    private final Pattern emptyBlock;

    ReasoningTags(String opening, String closing, String inside, String after) {
        this.opening = opening;
        this.closing = closing;
        this.inside = inside;
        this.after = after;
        this.emptyBlock =
                Pattern.compile("\\s*+(?:%s\\s*+)?%s\\s*+".formatted(Pattern.quote(opening), Pattern.quote(closing)));
    }

    /** Returns the tags that a template's source mentions; empty for a model that does not reason in tags. */
    static Optional<ReasoningTags> of(ChatTemplate template) {
        return Stream.of(values())
                .filter(tags -> template.mentions(tags.closing))
                .findFirst();
    }

    String opening() {
        return opening;
    }

    String closing() {
        return closing;
    }

    /** Returns a whole block, up to where the answer begins. */
    String around(String reasoning) {
        return opening + inside + reasoning.strip() + inside + closing + after;
    }

    /** Returns the rest of a block without reasoning. Where the answer is set off by a blank line, so is the tag. */
    String endOfEmpty() {
        return (after.isEmpty() ? "" : inside) + closing + after;
    }

    /** Whether a text begins with a block without reasoning, which may lack its opening tag. */
    boolean beginsWithEmptyBlock(String text) {
        return emptyBlock.matcher(text).lookingAt();
    }

    String withoutEmptyBlock(String text) {
        Matcher block = emptyBlock.matcher(text);
        return block.lookingAt() ? text.substring(block.end()) : text;
    }

    /** Removes a leading empty block, or else a leading opening tag. */
    String withoutLeadingTags(String text) {
        return !beginsWithEmptyBlock(text) && text.startsWith(opening)
                ? text.substring(opening.length()).stripLeading()
                : withoutEmptyBlock(text);
    }

    /** Whether a text closes a block that it has not opened, as does a completion whose prompt opened it. */
    boolean continuesBlock(String text) {
        int end = text.indexOf(closing);
        return end >= 0 && text.lastIndexOf(opening, end) < 0;
    }

    /** Whether a text begins with a block that is not empty. */
    boolean beginsWithReasoning(String text) {
        String rest = withoutEmptyBlock(text).stripLeading();
        return rest.startsWith(opening) || continuesBlock(rest);
    }

    /** Puts a mark into each tag, so that a template which cuts or moves reasoning takes it for ordinary text. */
    String hidden(String text, String mark) {
        return text.replace(opening, opening.charAt(0) + mark + opening.substring(1))
                .replace(closing, closing.charAt(0) + mark + closing.substring(1));
    }
}
