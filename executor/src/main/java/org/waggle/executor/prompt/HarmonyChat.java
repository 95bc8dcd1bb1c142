package org.waggle.executor.prompt;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.waggle.common.data.Action;
import org.waggle.common.data.Reasoning;
import org.waggle.common.episode.Chats;
import org.waggle.executor.text.tokenizer.Harmony;
import org.waggle.executor.text.tokenizer.Tokenizer;

/** Prepares conversations for the template of a model with {@link Harmony}'s format, and leaves others unchanged. */
final class HarmonyChat {
    private HarmonyChat() {}

    /**
     * Moves the {@code <think>} block at the start of each assistant message to {@code thinking}, in place. Decoding
     * writes the analysis channel as such a block, which the template would put into the answer.
     */
    static ObjectNode withAnalysis(ObjectNode chat, Tokenizer tokenizer) {
        if (tokenizer.harmony().isPresent()) {
            ChatJson.messages(chat, "assistant").stream()
                    .filter(HarmonyChat::beginsWithBlock)
                    .forEach(HarmonyChat::moveBlock);
        }
        return chat;
    }

    /**
     * Returns a conversation without the analysis before its tool calls, where the template drops that because an
     * answer follows. It renders the same, and now each of its beginnings renders as the start of the whole.
     */
    static ObjectNode withoutDroppedAnalysis(
            ObjectNode chat, Tokenizer tokenizer, Function<ObjectNode, String> template) {
        if (tokenizer.harmony().isEmpty() || OpenAiToolCalls.functions(chat).isEmpty()) {
            return chat;
        }
        ObjectNode ended = chat.deepCopy().put("add_generation_prompt", false);
        String whole = template.apply(ended);
        // A last answer that follows its generation prompt drops nothing.
        return Stream.of(withoutAnswered(ended, 0), withoutAnswered(ended, 1))
                .filter(shorter -> template.apply(shorter).equals(whole))
                .findFirst()
                .orElse(chat);
    }

    /** Removes the analysis of the calls that an answer follows, without counting the {@code ignored} last turns. */
    private static ObjectNode withoutAnswered(ObjectNode chat, int ignored) {
        ObjectNode shorter = chat.deepCopy();
        List<ObjectNode> turns = ChatJson.messages(shorter, "assistant");
        boolean isAnswered = false;
        for (int i = turns.size() - 1 - ignored; i >= 0; i--) {
            if (!hasCalls(turns.get(i))) {
                isAnswered = true;
            } else if (isAnswered) {
                turns.get(i).put(Chats.CONTENT, "").remove(Messages.REASONING_KEYS);
            }
        }
        return shorter;
    }

    private static boolean hasCalls(JsonNode message) {
        return message.hasNonNull(OpenAiToolCalls.CALLS);
    }

    private static boolean beginsWithBlock(ObjectNode message) {
        String content = message.path(Chats.CONTENT).asText("");
        return content.stripLeading().startsWith("<think>")
                && content.contains(Action.END_OF_REASONING)
                && Messages.REASONING_KEYS.stream().noneMatch(message::hasNonNull);
    }

    private static void moveBlock(ObjectNode message) {
        Reasoning parts =
                Reasoning.split("", message.path(Chats.CONTENT).asText().stripLeading());
        // The template takes all text beside a call for analysis, and refuses to get it under both keys.
        String analysis = hasCalls(message) ? (parts.reasoning() + "\n" + parts.content()).strip() : parts.reasoning();
        message.put(Chats.CONTENT, hasCalls(message) ? "" : parts.content());
        if (!analysis.isEmpty()) {
            message.put(Messages.THINKING, analysis);
        }
    }
}
