package org.waggle.executor.score.reward.judge;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.util.List;
import java.util.Map;
import org.waggle.common.data.Attachment;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.data.Seed;
import org.waggle.common.failure.Check;
import org.waggle.common.failure.Secrets;
import org.waggle.executor.prompt.image.ProblemImages;

/**
 * Builds the request bodies of OpenAI's chat completions API.
 *
 * @param model the server's name for the model
 * @param variables further variables of the model's chat template, each as JSON
 * @param extraBody fields that are added or replaced; null removes one
 */
record ChatRequests(String model, Map<String, String> variables, ObjectNode extraBody) {
    static final String MAX_TOKENS = "max_tokens";
    static final String MAX_COMPLETION_TOKENS = "max_completion_tokens";

    /** Rejects extra fields that would replace the prompt or change the format of the response. */
    static void check(ObjectNode extraBody) {
        Check.that(!extraBody.has("messages"), "extra-body", "messages", "must not be set: use the key prompt");
        Check.that(!extraBody.path("stream").asBoolean(), "extra-body.stream", true, "must be false");
        Check.that(
                extraBody.path("n").asInt(1) == 1, "extra-body.n", extraBody.path("n"), "must be 1: use the key votes");
    }

    /** Returns the values of extra fields such as {@code api_key}. */
    List<String> secrets() {
        return extraBody.properties().stream()
                .filter(field -> Secrets.isSecretName(field.getKey()))
                .map(field -> field.getValue().asText())
                .toList();
    }

    /** Returns the content of a request's message: its text, or parts with each image as a data URI before the text. */
    private static JsonNode content(GenerationRequest request) {
        if (request.images().isEmpty()) {
            return TextNode.valueOf(request.text());
        }
        ArrayNode parts = JsonNodeFactory.instance.arrayNode();
        request.images()
                .forEach(image -> parts.addObject()
                        .put("type", "image_url")
                        .putObject("image_url")
                        .put("url", new Attachment(ProblemImages.mediaType(image), image).uri()));
        parts.addObject().put("type", "text").put("text", request.text());
        return parts;
    }

    /** Returns the body of one request. */
    ObjectNode body(GenerationRequest request, Seed seed, SamplingSettings settings) {
        ObjectNode body = JsonNodeFactory.instance.objectNode().put("model", model);
        body.putArray("messages").addObject().put("role", "user").set("content", content(request));
        body.put("temperature", settings.temperature());
        if (!extraBody.hasNonNull(MAX_COMPLETION_TOKENS)) {
            body.put(MAX_TOKENS, settings.maxTokens());
        }
        // 31 bits, as some servers take no more.
        body.put("seed", (int) (seed.bits() >>> 33));
        addOptional(body, settings);
        extraBody.properties().forEach(field -> {
            if (field.getValue().isNull()) {
                body.remove(field.getKey());
            } else if (body.get(field.getKey()) instanceof ObjectNode own
                    && field.getValue() instanceof ObjectNode more) {
                own.setAll(more);
            } else {
                body.set(field.getKey(), field.getValue());
            }
        });
        return body;
    }

    /**
     * Adds optional fields such as {@code top_k}, but only if they have an effect, because not every server supports
     * them.
     */
    private void addOptional(ObjectNode body, SamplingSettings settings) {
        if (settings.topP() < 1) {
            body.put("top_p", settings.topP());
        }
        if (settings.topK() > 0) {
            body.put("top_k", settings.topK());
        }
        if (settings.minP() > 0) {
            body.put("min_p", settings.minP());
        }
        if (settings.minTokens() > 0) {
            body.put("min_tokens", settings.minTokens());
        }
        if (!settings.stop().isEmpty()) {
            settings.stop().forEach(body.putArray("stop")::add);
        }
        if (!variables.isEmpty()) {
            ObjectNode template = body.putObject("chat_template_kwargs");
            variables.forEach((name, json) -> template.set(name, JudgeReward.json(name, json)));
        }
    }
}
