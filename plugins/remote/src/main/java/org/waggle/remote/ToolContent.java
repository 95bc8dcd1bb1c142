package org.waggle.remote;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.Json;

/**
 * The result of an MCP tool, as the policy reads it.
 *
 * @param blocks the array of content blocks
 * @param structured the structured content; null or missing if there is none
 */
public record ToolContent(JsonNode blocks, JsonNode structured) {
    /** Compares JSON numbers by value, since a server may write 2 in its text and 2.0 in the structured content. */
    private static final Comparator<JsonNode> BY_VALUE =
            (a, b) -> a.equals(b) || (a.isNumber() && b.isNumber() && a.doubleValue() == b.doubleValue()) ? 0 : 1;

    /**
     * Returns one line or more for each block, then the structured content as JSON unless the blocks repeat it.
     *
     * @throws RunException if the result is nothing but media, which the policy would have to act without
     */
    public String text() {
        boolean isUnstructured = structured.isNull() || structured.isMissingNode();
        if (isUnstructured
                && !blocks.isEmpty()
                && Json.elements(blocks).allMatch(block -> words(block).isEmpty())) {
            throw RunException.input(
                    "Cannot show a tool's result to the model: it has only content of the type %s (make the tool return text, or leave it out)",
                    blocks.path(0).path("type").asText());
        }
        List<String> texts = Json.elements(blocks).map(ToolContent::text).toList();
        return isUnstructured || repeatsTheStructure(texts)
                ? String.join("\n", texts)
                : Stream.concat(texts.stream(), Stream.of(structured.toString()))
                        .collect(Collectors.joining("\n"));
    }

    /**
     * Returns whether the text blocks repeat the structured content. The Python SDKs wrap a non-object value in
     * {@code result}, and write a list as one block per item.
     */
    private boolean repeatsTheStructure(List<String> texts) {
        JsonNode value = structured.size() == 1 && structured.has("result") ? structured.get("result") : structured;
        boolean isItemized = value.isArray()
                && !texts.isEmpty()
                && value.size() == texts.size()
                && IntStream.range(0, texts.size()).allMatch(i -> spells(texts.get(i), value.get(i)));
        return isItemized || texts.stream().anyMatch(text -> spells(text, value) || spells(text, structured));
    }

    private static boolean spells(String text, JsonNode value) {
        return text.equals(value.textValue())
                || Json.tryParse(text)
                        .filter(parsed -> parsed.equals(BY_VALUE, value))
                        .isPresent();
    }

    private static String text(JsonNode block) {
        return words(block)
                .orElseGet(() -> "[%s omitted]".formatted(block.path("type").asText()));
    }

    private static Optional<String> words(JsonNode block) {
        return Stream.of(
                        block.path("text"),
                        block.path("uri"),
                        block.path("resource").path("text"))
                .filter(JsonNode::isTextual)
                .map(JsonNode::asText)
                .findFirst();
    }
}
