package org.waggle.executor.prompt;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Set;
import org.waggle.common.episode.Chats;
import org.waggle.common.storage.Json;
import org.waggle.executor.text.toolcall.ArgumentTypes;

/**
 * Undoes what Arrow does to the tools of a table: it gives each schema and each call the arguments of all others, as
 * nulls, which {@code Dataset.to_json} then writes out. Like Spark, it also gives each argument one type in all calls.
 */
final class MergedArguments {
    /** The keywords of a schema whose value may be null. */
    private static final Set<String> VALUES = Set.of("default", "const");

    private MergedArguments() {}

    /**
     * Removes, in place, the nulls in the parameters' schemas, and the null arguments that they do not allow. The other
     * arguments get the types of their parameters.
     */
    static void separate(ObjectNode chat) {
        if (chat.path(Chats.TOOLS).isEmpty()) {
            // No schema can allow a null, and the same rows as Parquet would have none.
            for (ObjectNode call : OpenAiToolCalls.functions(chat)) {
                if (call.path(OpenAiToolCalls.ARGUMENTS) instanceof ObjectNode arguments) {
                    arguments
                            .properties()
                            .removeIf(argument -> argument.getValue().isNull());
                }
            }
        }
        for (JsonNode tool : chat.path(Chats.TOOLS)) {
            JsonNode function = Chats.function(tool);
            JsonNode parameters = function.path("parameters");
            if (parameters.path("properties") instanceof ObjectNode properties) {
                removeNulls(properties);
                for (ObjectNode call : OpenAiToolCalls.functions(chat)) {
                    if (call.path(OpenAiToolCalls.NAME).equals(function.path(OpenAiToolCalls.NAME))
                            && call.path(OpenAiToolCalls.ARGUMENTS) instanceof ObjectNode arguments) {
                        arguments
                                .properties()
                                .removeIf(argument ->
                                        argument.getValue().isNull() && !takesNull(parameters, argument.getKey()));
                        new ArgumentTypes(chat.path(Chats.TOOLS))
                                .restore(function.path(OpenAiToolCalls.NAME).asText(), arguments);
                    }
                }
            }
        }
    }

    private static void removeNulls(JsonNode schema) {
        if (schema instanceof ObjectNode keys) {
            keys.properties().removeIf(key -> key.getValue().isNull() && !VALUES.contains(key.getKey()));
        }
        schema.forEach(MergedArguments::removeNulls);
    }

    /** A schema can allow null in many ways, each of which spells the word. */
    private static boolean takesNull(JsonNode parameters, String name) {
        return parameters.path("properties").path(name).toString().contains("null")
                || Json.elements(parameters.path("required"))
                        .anyMatch(required -> required.asText().equals(name));
    }
}
