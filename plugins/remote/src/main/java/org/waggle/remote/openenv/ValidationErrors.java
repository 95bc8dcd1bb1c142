package org.waggle.remote.openenv;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.stream.Collectors;
import org.waggle.common.storage.Json;

/**
 * Pydantic's validation errors in a response. The server uses the same format for an invalid action and for errors in
 * the environment's own code.
 *
 * @param errors each with {@code loc}, {@code type}, {@code msg} and {@code input}; empty for any other response
 */
record ValidationErrors(List<JsonNode> errors) {
    private static final String METADATA = "metadata";

    static ValidationErrors of(JsonNode response) {
        return new ValidationErrors(
                OpenEnvSession.errorCode(response).equals("VALIDATION_ERROR")
                        ? Json.elements(response.path("data").path("errors")).toList()
                        : List.of());
    }

    /** Returns an action with metadata of a wrong type, which the server validates but never runs. */
    static ObjectNode unrunnable(ObjectNode action) {
        return action.deepCopy().put(METADATA, 0);
    }

    /** Returns whether an {@link #unrunnable} action was rejected for more than its deliberately invalid metadata. */
    boolean goesBeyondMetadata() {
        long ofMetadata = errors.stream()
                .filter(error -> error.path("loc").path(0).asText().equals(METADATA))
                .count();
        return ofMetadata > 0 && ofMetadata < errors.size();
    }

    /** Returns whether the server closed the session because it could not report a validator's exception. */
    static boolean isUnreportable(JsonNode response) {
        return OpenEnvSession.errorCode(response).equals("SESSION_ERROR")
                && response.path("data").path("message").asText().contains("Unable to serialize");
    }

    /** Returns whether there are errors, and all of them quote a part of the action as their input. */
    boolean quotes(ObjectNode action) {
        return !errors.isEmpty() && errors.stream().allMatch(error -> quotes(error, action));
    }

    /**
     * Returns whether an error's input, if any, equals the part of the action at the error's location. Keys that the
     * action lacks are skipped: a missing field's input is the enclosing object, and a location may name a union's
     * members.
     */
    private static boolean quotes(JsonNode error, ObjectNode action) {
        JsonNode part = action;
        for (JsonNode key : error.path("loc")) {
            JsonNode inner = key.isInt() ? part.path(key.asInt()) : part.path(key.asText());
            part = inner.isMissingNode() ? part : inner;
        }
        return !error.has("input") || error.get("input").equals(part);
    }

    /**
     * Returns whether all validation errors concern the value of the given field. An error that rejects the field as
     * unknown does not qualify.
     */
    boolean concernsOnly(String field) {
        return errors.stream()
                .allMatch(error -> error.path("loc").path(0).asText(field).equals(field)
                        && !error.path("type").asText().equals("extra_forbidden"));
    }

    String describe() {
        return errors.stream()
                .map(error ->
                        Json.elements(error.path("loc")).map(JsonNode::asText).collect(Collectors.joining(".")) + ": "
                                + error.path("msg").asText())
                .collect(Collectors.joining("; "));
    }
}
