package org.waggle.executor.prompt;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.stream.IntStream;
import org.waggle.common.data.Reasoning;
import org.waggle.common.episode.Chats;
import org.waggle.executor.text.tokenizer.Tokenizer;

/**
 * The special tokens that begin and end the turns of a conversation. A message that spells one must not forge a turn.
 * Other special tokens keep their meaning, since data holds those of reasoning, calls and images on purpose.
 */
record TurnTokens(Tokenizer tokenizer, TurnMarkers markers) {
    /** These mark the reasoning of gpt-oss, whose template refuses a reply that has it in its content. */
    private static final List<String> CHANNEL = List.of("<|channel|>", "<|message|>");

    /** Escapes the tokens in all messages, in place. */
    ObjectNode escape(ObjectNode chat) {
        for (JsonNode message : chat.path(Chats.MESSAGES)) {
            boolean isReply = message.path(Chats.ROLE).asText().equals("assistant");
            Escapes.inMessage(message, text -> escaped(text, isReply));
        }
        return chat;
    }

    private String escaped(String text, boolean isReply) {
        if (tokenizer.specialTokens().firstIn(text).isEmpty()) {
            return text;
        }
        List<String> stops = IntStream.of(tokenizer.ends())
                .mapToObj(id -> tokenizer.decodeVerbatim(new int[] {id}))
                .toList();
        List<String> tokens = tokenizer.controlTokens().special().stream()
                .filter(token -> stops.contains(token) || markers.frame().contains(token))
                .filter(token -> !isOfReasoning(token))
                .toList();
        // Datasets often append the stop token to a reply, and the model must not learn to spell it.
        String trimmed = text.stripTrailing();
        int end = stops.stream()
                .filter(stop -> isReply && !stop.isEmpty() && trimmed.endsWith(stop))
                .mapToInt(stop -> trimmed.length() - stop.length())
                .min()
                .orElse(text.length());
        return Escapes.of(text.substring(0, end), tokens) + text.substring(end);
    }

    private static boolean isOfReasoning(String token) {
        return Reasoning.isUnfinished(token) || Reasoning.after(token).isEmpty() || CHANNEL.contains(token);
    }
}
