package org.waggle.executor.prompt;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.stream.Collectors;
import org.waggle.common.storage.Json;

/** Writes values as Jinja source, in the syntax that transformers, llama.cpp and Waggle all read. */
final class JinjaLiteral {
    private JinjaLiteral() {}

    /** Other characters stay as they are, because llama.cpp has no escape for a code point. */
    static String of(String text) {
        String escaped = text.replace("\\", "\\\\")
                .replace("'", "\\'")
                .replace("\n", "\\n")
                .replace("\r", "\\r");
        return "'" + escaped + "'";
    }

    static String of(JsonNode value) {
        if (value.isObject()) {
            // The spaces keep nested objects from closing a tag.
            return value.properties().stream()
                    .map(field -> of(field.getKey()) + ": " + of(field.getValue()))
                    .collect(Collectors.joining(", ", "{ ", " }"));
        }
        if (value.isArray()) {
            return Json.elements(value).map(JinjaLiteral::of).collect(Collectors.joining(", ", "[", "]"));
        }
        if (value.isFloatingPointNumber() && Double.isFinite(value.doubleValue())) {
            String digits = value.decimalValue().toPlainString();
            return digits.contains(".") ? digits : digits + ".0";
        }
        if (value.isIntegralNumber() || value.isBoolean()) {
            return value.asText();
        }
        return value.isNull() ? "none" : of(value.asText());
    }
}
