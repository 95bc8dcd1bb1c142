package org.waggle.executor.prompt;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.waggle.common.episode.Chats;

/** What the assistant message at the end of a conversation says. */
record LastReply(ObjectNode message) {
    static LastReply of(JsonNode messages) {
        return new LastReply((ObjectNode) messages.path(messages.size() - 1));
    }

    static boolean isIn(JsonNode messages) {
        return messages.path(messages.size() - 1).path(Chats.ROLE).asText().equals("assistant");
    }

    /** Returns the content; empty unless it is a string. */
    String content() {
        return message.path(Chats.CONTENT).asText("");
    }

    /** Returns the reasoning that is stored beside the content; empty if there is none. */
    String reasoning() {
        return Messages.REASONING_KEYS.stream()
                .filter(message::hasNonNull)
                .map(key -> message.path(key).asText().strip())
                .findFirst()
                .orElse("");
    }

    boolean hasCalls() {
        return message.hasNonNull(OpenAiToolCalls.CALLS) || message.hasNonNull(OpenAiToolCalls.WRITTEN_CALLS);
    }

    /** Whether it has reasoning, either beside its content or in these tags. */
    boolean reasons(ReasoningTags tags) {
        return !reasoning().isEmpty() || tags.beginsWithReasoning(content());
    }

    /** Returns the first line of the reasoning, which templates leave as it is; empty if there is none. */
    String startOfReasoning() {
        String reasoning = Stream.of(ReasoningTags.values())
                .filter(tags -> reasoning().isEmpty() && tags.beginsWithReasoning(content()))
                .map(tags -> tags.withoutLeadingTags(content().strip()).split(Pattern.quote(tags.closing()), 2)[0])
                .findFirst()
                .orElseGet(this::reasoning);
        return reasoning.strip().lines().findFirst().orElse("").strip();
    }

    /** Returns the message without separate reasoning, and with a mark in each reasoning tag of its content. */
    ObjectNode withHiddenTags(String mark) {
        ObjectNode bare = message.deepCopy().remove(Messages.REASONING_KEYS);
        String hidden = content();
        for (ReasoningTags tags : ReasoningTags.values()) {
            hidden = tags.hidden(hidden, mark);
        }
        return hidden.isEmpty() ? bare : bare.put(Chats.CONTENT, hidden);
    }

    /**
     * Whether a turn has all characters of a text in their order, since templates trim, escape and enclose it. Opening
     * reasoning tags are not needed, since the prompt may have them.
     */
    static boolean contains(String turn, String text) {
        String needed = Stream.of(ReasoningTags.values())
                .map(ReasoningTags::opening)
                .reduce(text, (rest, tag) -> rest.replace(tag, ""));
        int found = -1;
        for (int i = 0; i < needed.length(); i++) {
            char next = needed.charAt(i);
            if (!isSpace(next)) {
                found = turn.indexOf(next, found + 1);
                if (found < 0) {
                    return false;
                }
            }
        }
        return true;
    }

    /** As in Python, whose {@code strip} also removes no-break spaces. */
    private static boolean isSpace(char character) {
        return Character.isWhitespace(character) || Character.isSpaceChar(character) || character == '\u0085';
    }
}
