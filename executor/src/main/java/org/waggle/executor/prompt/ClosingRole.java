package org.waggle.executor.prompt;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Arrays;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.waggle.common.episode.Chats;
import org.waggle.executor.text.tokenizer.Tokenizer;

/**
 * Finds the stop token of a template without an end-of-turn token, such as GLM's. Its model ends a turn with the next
 * message's role marker, so that marker must be trained, also after the last turn.
 *
 * @param template renders a conversation
 * @param chat the template input, ending with a completion
 */
record ClosingRole(Tokenizer tokenizer, Function<ObjectNode, String> template, ObjectNode chat) {
    private static final int LONGEST_MARKER = 100;
    private static final String MARK = "waggleprobeturn";

    /**
     * Returns the stop token that follows a turn; empty if there is none, or the turn has one of its own.
     *
     * @param rest the rendered conversation after the turn
     */
    String after(int[] turn, String rest) {
        if (turn.length == 0 || IntStream.of(turn).anyMatch(tokenizer::ends)) {
            return "";
        }
        String next = rest.isEmpty() ? continued() : rest;
        int[] tokens = Continuation.encode(tokenizer, next.substring(0, Math.min(next.length(), LONGEST_MARKER)));
        String marker = tokens.length > 0 && tokenizer.ends(tokens[0])
                ? tokenizer.decodeVerbatim(Arrays.copyOf(tokens, 1))
                : "";
        return next.startsWith(marker) ? marker : "";
    }

    /** Renders what would follow the last turn: a tool's result after a call, and otherwise a question. */
    private String continued() {
        ObjectNode longer = chat.deepCopy().put("add_generation_prompt", false);
        ArrayNode messages = longer.withArray(Chats.MESSAGES);
        JsonNode last = messages.remove(messages.size() - 1);
        messages.add(ChatJson.message("assistant", MARK))
                .add(ChatJson.message(last.path(OpenAiToolCalls.CALLS).isEmpty() ? "user" : "tool", "x"));
        return TemplateProbe.unlessRefused(() -> template.apply(longer))
                .filter(text -> text.contains(MARK))
                .map(text -> text.substring(text.lastIndexOf(MARK) + MARK.length()))
                .orElse("");
    }
}
