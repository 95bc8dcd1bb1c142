package org.waggle.executor.prompt;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Set;
import org.waggle.common.episode.Chats;
import org.waggle.common.storage.Json;
import org.waggle.executor.text.toolcall.ArgumentTypes;
import org.waggle.executor.text.toolcall.ValueSchema;

/**
 * Undoes what Arrow does to the tools of a table: it gives each schema and each call the arguments of all others, as
 * nulls, which {@code Dataset.to_json} then writes out. Like Spark, it also gives each argument one type in all calls.
 *
 * @param wasFilled whether the chat shows that Arrow has filled it: it then gave null calls to the user's messages too
 */
record MergedArguments(boolean wasFilled) {
    /** The keywords of a schema whose value may be null. */
    private static final Set<String> VALUES = Set.of("default", "const");

    /**
     * Removes, in place, the nulls in the parameters' schemas and those that were filled into arguments, at any depth.
     * The other values get the types of their schemas.
     */
    static void separate(ObjectNode chat) {
        JsonNode tools = chat.path(Chats.TOOLS);
        tools.forEach(tool -> removeNulls(Chats.function(tool).path("parameters")));
        MergedArguments merged = new MergedArguments(Json.elements(chat.path(Chats.MESSAGES))
                .anyMatch(message -> message.path("role").asText().equals("user")
                        && message.path(OpenAiToolCalls.CALLS).isNull()));
        for (ObjectNode call : OpenAiToolCalls.functions(chat)) {
            if (call.path(OpenAiToolCalls.ARGUMENTS) instanceof ObjectNode arguments) {
                String tool = call.path(OpenAiToolCalls.NAME).asText();
                merged.restored(arguments, new ArgumentTypes(tools).schema(tool));
            }
        }
    }

    private static void removeNulls(JsonNode schema) {
        if (schema instanceof ObjectNode keys) {
            keys.properties().removeIf(key -> key.getValue().isNull() && !VALUES.contains(key.getKey()));
        }
        schema.forEach(MergedArguments::removeNulls);
    }

    private JsonNode restored(JsonNode value, ValueSchema schema) {
        if (value instanceof ObjectNode fields) {
            fields.properties().removeIf(field -> field.getValue().isNull() && isFilling(schema, field.getKey()));
            fields.properties()
                    .forEach(field -> field.setValue(restored(field.getValue(), schema.property(field.getKey()))));
        } else if (value instanceof ArrayNode items) {
            for (int i = 0; i < items.size(); i++) {
                items.set(i, restored(items.get(i), schema.items()));
            }
        }
        return ArgumentTypes.narrowed(value, schema);
    }

    /** The object's schema decides where it says anything of the property. */
    private boolean isFilling(ValueSchema object, String name) {
        List<String> types = object.property(name).types();
        return !object.requires(name)
                && !types.contains("null")
                && (wasFilled || !types.isEmpty() || object.lacks(name));
    }
}
