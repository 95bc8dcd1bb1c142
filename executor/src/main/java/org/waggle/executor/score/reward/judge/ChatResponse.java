package org.waggle.executor.score.reward.judge;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import org.waggle.executor.call.http.Service;
import org.waggle.executor.prompt.Transcript;

/**
 * A response of OpenAI's chat completions API.
 *
 * @param body as received
 * @param json the parsed body; a missing node if it is not JSON
 */
record ChatResponse(String body, JsonNode json) {
    private static final ObjectMapper JSON = new ObjectMapper();

    static ChatResponse parse(String body) {
        try {
            return new ChatResponse(body, JSON.readTree(body));
        } catch (JsonProcessingException e) {
            return new ChatResponse(body, JSON.missingNode());
        }
    }

    /**
     * Returns the model's text, after its reasoning in {@code <think>} tags, or the reason why there is none.
     *
     * @param maxTokens the request's token limit, for messages
     */
    GenerationResponse reply(Service from, int maxTokens) {
        JsonNode message = json.at("/choices/0/message");
        String finish = json.at("/choices/0/finish_reason").asText("");
        String reasoning = message.path("reasoning_content")
                .asText(message.path("reasoning").asText(""));
        JsonNode content = message.path("content");
        String text = (reasoning.isBlank() ? "" : "<think>" + reasoning + "</think>\n") + Transcript.text(content);
        String refusal = message.path("refusal").asText("");
        if (!refusal.isBlank()) {
            return new GenerationResponse(
                    text, "Cannot read the judge's verdict: the model refused: " + from.excerpt(refusal));
        }
        if (finish.equals("content_filter")) {
            return new GenerationResponse(
                    text, "Cannot read the judge's verdict: the server withheld it (finish_reason content_filter)");
        }
        boolean isCut = finish.equals("length");
        if (isCut || content.isTextual() || !text.isEmpty()) {
            return GenerationResponse.of(
                    text, isCut, json.at("/usage/completion_tokens").asInt(maxTokens));
        }
        JsonNode detail = json.hasNonNull("error") ? json.get("error") : json.at("/choices/0");
        return new GenerationResponse(
                "",
                "%s returned: %s (must be a chat completion with choices[0].message.content)"
                        .formatted(from.name(), from.excerpt(detail.isMissingNode() ? body : detail.toString())));
    }
}
