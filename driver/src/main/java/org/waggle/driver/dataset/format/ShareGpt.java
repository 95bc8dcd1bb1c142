package org.waggle.driver.dataset.format;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.waggle.driver.dataset.schema.BadRow;
import org.waggle.executor.prompt.task.RowTask;

/** ShareGPT: conversations whose messages have {@code value}, and name the speaker in {@code from} or {@code role}. */
record ShareGpt() implements DatasetFormat {
    static final Pattern ASSISTANT = Pattern.compile("(?i)(chat)?gpt|assistant|bing|bard|bot|model");

    /** Matches the names of the user, as group 1, and of the assistant. */
    static final Pattern SPEAKER = Pattern.compile("(?i)(human|user)|function_call|" + ASSISTANT);

    private static final String FROM = "from";
    private static final String VALUE = "value";

    @Override
    public String name() {
        return "ShareGPT";
    }

    @Override
    public boolean matches(Roles roles) {
        return roles.sample(RowTask.MESSAGES).path(0).has(FROM);
    }

    /** Converts a ShareGPT message to role and content; returns any other message unchanged. */
    static ObjectNode converted(ObjectNode message, String column) throws BadRow {
        boolean hasRole = message.hasNonNull(RowMessages.ROLE);
        if (hasRole
                ? message.hasNonNull(RowMessages.CONTENT) || !message.hasNonNull(VALUE)
                : !message.hasNonNull(FROM)) {
            return message;
        }
        String speaker =
                message.path(hasRole ? RowMessages.ROLE : FROM).asText().toLowerCase(Locale.ROOT);
        ObjectNode converted = RowMessages.message(role(speaker, column), "");
        if (speaker.equals("function_call")) {
            List<JsonNode> calls = CallMessages.calls(message.path(VALUE));
            if (calls.isEmpty()) {
                throw new BadRow("column '%s' has a function_call that is not JSON with name and arguments", column);
            }
            CallMessages.withCalls(converted, calls);
        } else {
            converted.set(
                    RowMessages.CONTENT, message.has(VALUE) ? message.get(VALUE) : message.get(RowMessages.CONTENT));
        }
        message.properties().stream()
                .filter(field -> !Set.of(FROM, VALUE).contains(field.getKey())
                        && !field.getValue().isNull())
                .forEach(field -> converted.putIfAbsent(field.getKey(), field.getValue()));
        return converted;
    }

    private static String role(String speaker, String column) throws BadRow {
        Matcher known = SPEAKER.matcher(speaker);
        if (known.matches()) {
            return known.group(1) == null ? RowMessages.ASSISTANT : RowMessages.USER;
        }
        return switch (speaker) {
            case "system" -> RowMessages.SYSTEM;
            case "observation", "tool", "function", "function_response" -> "tool";
            default ->
                throw new BadRow(
                        "column '%s' has a message from '%s' (must be system, human, gpt, function_call or observation)",
                        column, speaker);
        };
    }
}
