package org.waggle.executor.score.reward.judge;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.net.http.HttpResponse;
import java.util.Set;
import java.util.regex.Pattern;

/** A field that every request has by default and some servers reject, as OpenAI's reasoning models do. */
enum RejectedField {
    MAX_TOKENS(ChatRequests.MAX_TOKENS, ChatRequests.MAX_COMPLETION_TOKENS),
    TEMPERATURE("temperature", ""),
    SEED("seed", "");

    private static final Set<Integer> INVALID_REQUEST = Set.of(400, 422);
    private static final Pattern UNSUPPORTED = Pattern.compile(
            "(?i)unsupported|n[o']t support|not permitted|not allowed|unknown|unrecognized|deprecated|only the default");

    private final String field;
    private final String replacement;

    RejectedField(String field, String replacement) {
        this.field = field;
        this.replacement = replacement;
    }

    String field() {
        return field;
    }

    /** Returns whether a response rejects this field as unsupported, rather than its value as out of range. */
    boolean isRejectedBy(HttpResponse<String> response) {
        if (!INVALID_REQUEST.contains(response.statusCode())) {
            return false;
        }
        String body = response.body();
        JsonNode error = ChatResponse.parse(body).json().path("error");
        String subject = error.path("param").isTextual()
                ? error.path("param").asText()
                : error.path("message").asText(body);
        return (subject.contains(field) && UNSUPPORTED.matcher(body).find())
                || (!replacement.isEmpty() && body.contains(replacement));
    }

    /** Renames or removes the field in a request body. */
    void avoidIn(ObjectNode body) {
        JsonNode value = body.remove(field);
        if (value != null && !replacement.isEmpty()) {
            body.set(replacement, value);
        }
    }

    /** Describes what {@link #avoidIn} does, for the log. */
    String remedy() {
        return replacement.isEmpty() ? "leaving it out" : "sending %s instead".formatted(replacement);
    }
}
