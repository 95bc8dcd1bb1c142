package org.waggle.driver.dataset.format;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.util.stream.Collectors;
import org.waggle.common.storage.Json;
import org.waggle.driver.dataset.schema.BadRow;
import org.waggle.driver.dataset.schema.RowValues;
import org.waggle.executor.prompt.task.RowTask;

/** A dataset row whose values are looked up by column role, such as prompt or answer. */
record RoleValues(RowTask settings, JsonNode json) {
    boolean has(String role) {
        return settings.columns().containsKey(role);
    }

    String column(String role) {
        return settings.columns().getOrDefault(role, role);
    }

    /** Returns the value of a role; a missing node if it has no column, or the value is null or absent. */
    JsonNode value(String role) throws BadRow {
        return has(role)
                ? RowValues.optional(json, column(role)).orElse(MissingNode.getInstance())
                : MissingNode.getInstance();
    }

    /**
     * Returns the value of a role's column as text, or an empty string if there is no value. A list becomes one
     * paragraph per item.
     */
    String text(String role) throws BadRow {
        JsonNode value = value(role);
        if (RowValues.isEmpty(value)) {
            return "";
        }
        boolean isTexts = value.isArray() && Json.elements(value).allMatch(JsonNode::isTextual);
        return extracted(
                role,
                isTexts
                        ? Json.elements(value).map(JsonNode::asText).collect(Collectors.joining("\n\n"))
                        : RowValues.shown(value));
    }

    /** Applies the role's {@code extract} expression, if it has one. */
    String extracted(String role, String text) throws BadRow {
        return settings.extracted(role, text)
                .orElseThrow(() -> new BadRow(
                        "column '%s' does not match extract.%s: %s",
                        column(role), role, settings.extract().getOrDefault(role, "")));
    }
}
