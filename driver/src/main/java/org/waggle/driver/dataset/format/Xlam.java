package org.waggle.driver.dataset.format;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Locale;
import java.util.Optional;
import org.waggle.common.storage.Json;
import org.waggle.executor.prompt.task.RowTask;

/** xLAM: a {@code query}, its {@code tools}, and the right calls in {@code answers}. */
record Xlam() implements DatasetFormat {
    private static final String TYPE = "type";
    private static final String PARAMETERS = "parameters";

    @Override
    public String name() {
        return "xLAM";
    }

    @Override
    public void assign(Roles roles) {
        if (roles.isIn(RowTask.PROMPT, "query")
                && (roles.has(RowTask.PROMPT_TOOLS) || roles.free("tools").isPresent())
                && roles.free("answers").isPresent()) {
            roles.assign(RowTask.ANSWER, "answers");
            roles.assign(RowTask.PROMPT_TOOLS, "tools");
        }
    }

    @Override
    public boolean matches(Roles roles) {
        return roles.has(RowTask.PROMPT_TOOLS) && roles.isIn(RowTask.ANSWER, "answers");
    }

    /**
     * Converts a tool that lists its parameters by name, with types such as {@code "str, optional"}, to the JSON schema
     * that chat templates read. Returns any other tool unchanged.
     */
    static JsonNode schema(JsonNode tool) {
        if (!(tool.path(PARAMETERS) instanceof ObjectNode parameters)
                || !Json.elements(parameters).allMatch(each -> each.path(TYPE).isTextual())) {
            return tool;
        }
        ObjectNode function = tool.deepCopy();
        ObjectNode schema = function.putObject(PARAMETERS).put(TYPE, "object");
        ObjectNode properties = schema.putObject("properties");
        parameters.properties().forEach(parameter -> {
            ObjectNode property = parameter.getValue().deepCopy();
            String type = property.path(TYPE).asText().toLowerCase(Locale.ROOT);
            jsonType(type).ifPresent(name -> property.put(TYPE, name));
            if (type.startsWith("list[")) {
                jsonType(type.substring("list[".length()))
                        .ifPresent(name -> property.putObject("items").put(TYPE, name));
            }
            if (!type.contains("optional")) {
                schema.withArray("required").add(parameter.getKey());
            }
            properties.set(parameter.getKey(), property);
        });
        return function.objectNode().put(TYPE, "function").set("function", function);
    }

    private static Optional<String> jsonType(String python) {
        return Optional.ofNullable(
                switch (python.replaceFirst("(?s)\\W.*", "")) {
                    case "str" -> "string";
                    case "int" -> "integer";
                    case "float" -> "number";
                    case "bool" -> "boolean";
                    case "list", "tuple", "set" -> "array";
                    case "dict" -> "object";
                    default -> null;
                });
    }
}
