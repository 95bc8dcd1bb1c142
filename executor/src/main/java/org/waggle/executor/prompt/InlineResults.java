package org.waggle.executor.prompt;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.waggle.common.episode.Chats;
import org.waggle.executor.prompt.Turns.Turn;

/**
 * Locates an assistant message with tool calls, in a template that writes their results inside that message, as Gemma
 * 4's does: first the calls, then the results, and then the message's text. The results are not trained.
 *
 * @param template renders a conversation
 * @param chat the template input
 * @param message the index of the assistant message
 */
record InlineResults(Function<ObjectNode, String> template, ObjectNode chat, int message) {
    /**
     * Returns the calls with any reasoning before them, and the text if there is any. Empty unless the message has
     * results, and the template writes them only as part of it.
     *
     * @param whole the rendered conversation
     * @param prompt the rendered messages before this one, with the generation prompt
     */
    Optional<List<Turn>> spans(String whole, String prompt) {
        String mark = String.valueOf(Turns.unused(whole));
        ObjectNode text = ChatJson.message("assistant", mark);
        if (own().path(OpenAiToolCalls.CALLS).isEmpty() || afterResults() == message + 1 || !hasResultsInside(text)) {
            return Optional.empty();
        }
        String withText = rendered(text, message + 1);
        ObjectNode bare = text.deepCopy().put(Chats.CONTENT, "");
        String withCalls = rendered(bare.set(OpenAiToolCalls.CALLS, own().path(OpenAiToolCalls.CALLS)), message + 1);
        String calls = withCalls.substring(Turns.commonPrefix(withCalls, withText));
        int begin = whole.startsWith(prompt) ? prompt.length() : Turns.commonPrefix(whole, rendered(text, size()));
        int found = whole.indexOf(calls, begin);
        if (found < 0) {
            throw Turns.untold(message);
        }
        Turn first = new Turn(begin, found + calls.length());
        return Optional.of(content(whole, mark)
                .filter(content -> content.begin() >= first.end())
                .map(content -> List.of(first, content))
                .orElse(List.of(first)));
    }

    /** Whether the template writes the results, but no longer once a text takes the place of the calls. */
    private boolean hasResultsInside(ObjectNode text) {
        // A template that refuses results without a call writes them as messages of their own.
        return TemplateProbe.unlessRefused(() -> !writesResults(text) && writesResults(own()))
                .orElse(false);
    }

    private boolean writesResults(ObjectNode before) {
        return !rendered(before, afterResults()).equals(rendered(before, message + 1));
    }

    /** Returns the message's text, with its end-of-turn marker unless the next message continues the turn. */
    private Optional<Turn> content(String whole, String mark) {
        if (Transcript.text(own().path(Chats.CONTENT)).isBlank()) {
            return Optional.empty();
        }
        ObjectNode marked = own().deepCopy().put(Chats.CONTENT, mark);
        String other = rendered(marked, size());
        String asLast = rendered(marked, afterResults());
        String ending = asLast.substring(asLast.lastIndexOf(mark) + 1);
        int begin = Turns.commonPrefix(whole, other);
        int end = whole.length() - Turns.commonSuffix(whole, other);
        return Optional.of(new Turn(begin, whole.startsWith(ending, end) ? end + ending.length() : end))
                .filter(content -> end > begin);
    }

    /** Renders the first {@code count} messages, with another in place of this one. */
    private String rendered(JsonNode replacement, int count) {
        ObjectNode part = chat.deepCopy().put("add_generation_prompt", false);
        ArrayNode kept = part.putArray(Chats.MESSAGES);
        for (int i = 0; i < count; i++) {
            kept.add(i == message ? replacement : chat.path(Chats.MESSAGES).path(i));
        }
        return template.apply(part);
    }

    /** Returns the index of the first later message that is not a tool's result. */
    private int afterResults() {
        int next = message + 1;
        while (OpenAiToolCalls.isResult(chat.path(Chats.MESSAGES).path(next))) {
            next++;
        }
        return next;
    }

    private ObjectNode own() {
        return (ObjectNode) chat.path(Chats.MESSAGES).path(message);
    }

    private int size() {
        return chat.path(Chats.MESSAGES).size();
    }
}
