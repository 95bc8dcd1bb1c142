package org.waggle.executor.text.toolcall;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.waggle.common.storage.Json;

/**
 * What a tool's JSON Schema says of its arguments, or of a value within them.
 *
 * @param node the value's schema; a missing node if it has none
 * @param root the schema of all parameters, to which references point
 */
public record ValueSchema(JsonNode node, JsonNode root) {
    /** Returns the JSON types that are allowed, in order; none if the schema does not say. */
    public List<String> types() {
        List<String> types = new ArrayList<>();
        for (JsonNode form : forms(node, new HashSet<>())) {
            JsonNode declared = form.path("type");
            (declared.isArray() ? declared : List.of(declared)).forEach(type -> types.add(type.asText()));
            if (declared.isMissingNode()) {
                (form.has("const") ? List.of(form.get("const")) : form.path("enum"))
                        .forEach(value -> types.add(
                                value.isIntegralNumber()
                                        ? "integer"
                                        : value.getNodeType().name().toLowerCase(Locale.ROOT)));
            }
            if (form.path("nullable").asBoolean()) {
                types.add("null");
            }
        }
        types.removeIf(String::isEmpty);
        return types;
    }

    /** Returns the schema of an object's property. */
    public ValueSchema property(String name) {
        return new ValueSchema(first(form -> form.path("properties").path(name)), root);
    }

    /** Returns the schema of an array's items. */
    public ValueSchema items() {
        return new ValueSchema(first(form -> form.path("items")), root);
    }

    /** Returns whether an object's properties are listed, and this one is not among them. */
    public boolean lacks(String name) {
        return first(form -> form.path("properties")).isObject()
                && property(name).node.isMissingNode();
    }

    /** Returns whether an object must have a property. */
    public boolean requires(String name) {
        return Json.elements(first(form -> form.path("required")))
                .anyMatch(required -> required.asText().equals(name));
    }

    private JsonNode first(UnaryOperator<JsonNode> part) {
        return forms(node, new HashSet<>()).stream()
                .map(part)
                .filter(found -> !found.isMissingNode())
                .findFirst()
                .orElse(MissingNode.getInstance());
    }

    /** Returns a schema and those that it combines. A reference is followed only once, since they may form a cycle. */
    private List<JsonNode> forms(JsonNode schema, Set<String> followed) {
        List<JsonNode> forms = new ArrayList<>(List.of(schema));
        for (String key : List.of("anyOf", "oneOf", "allOf")) {
            schema.path(key).forEach(part -> forms.addAll(forms(part, followed)));
        }
        String reference = schema.path("$ref").asText();
        if (reference.startsWith("#/") && followed.add(reference)) {
            forms.addAll(forms(root.at(reference.substring(1)), followed));
        }
        return forms;
    }
}
