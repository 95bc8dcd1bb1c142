package org.waggle.common.recipe.yaml;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;

/** Reads and writes keys of type {@link ObjectNode}: free-form YAML that is passed on as JSON. */
final class FreeFormValues {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Pattern LITERAL =
            Pattern.compile("true|True|false|False|-?(?:0|[1-9][0-9]*)(?:\\.[0-9]+)?(?:[eE][-+]?[0-9]{1,2})?");

    private FreeFormValues() {}

    /** Converts YAML to JSON, keeping the order of keys. Unquoted numbers, booleans and null keep their type. */
    static JsonNode read(YamlNode node, String path) {
        if (node instanceof YamlNode.Mapping mapping) {
            ObjectNode object = JSON.createObjectNode();
            mapping.values().forEach((key, value) -> object.set(key, read(value, RecordReader.below(path, key))));
            return object;
        }
        if (node instanceof YamlNode.Items list) {
            return JSON.createArrayNode()
                    .addAll(list.items().stream().map(item -> read(item, path)).toList());
        }
        YamlNode.Scalar scalar = (YamlNode.Scalar) node;
        if (scalar.quoted() || !LITERAL.matcher(scalar.text()).matches()) {
            return scalar.missing() ? JSON.nullNode() : JSON.getNodeFactory().textNode(scalar.text());
        }
        try {
            return JSON.readTree(scalar.text().toLowerCase(Locale.ROOT));
        } catch (JsonProcessingException e) {
            throw RecordReader.invalid(node, path, "must be a shorter number, or text in quotes");
        }
    }

    /** Converts JSON to the maps, lists and scalars that {@link YamlText} writes. */
    static Object write(JsonNode json) {
        if (json.isObject()) {
            Map<Object, Object> map = new LinkedHashMap<>();
            json.properties().forEach(field -> map.put(text(field.getKey()), write(field.getValue())));
            return map;
        }
        if (json.isArray()) {
            List<Object> list = new ArrayList<>();
            json.forEach(item -> list.add(write(item)));
            return list;
        }
        return json.isTextual() ? text(json.asText()) : new YamlNode.Scalar(json.toString(), false, "");
    }

    private static YamlNode.Scalar text(String text) {
        return new YamlNode.Scalar(text, YamlText.needsQuotes(text), "");
    }
}
