package org.waggle.driver.run.resolve;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.waggle.executor.prompt.task.RowTask;

/**
 * Tests whether a row's messages have an image among their content parts. The messages may be JSON text, or only a
 * sample of their type.
 *
 * @param columns the columns that may hold a prompt's messages
 */
record ImageParts(List<String> columns) implements Predicate<JsonNode> {
    private static final Pattern PART =
            Pattern.compile("type\\\\*[\"']: ?\\\\*[\"'](input_)?image|\"image(_url)?\":[{\"]");

    /** Takes the column of each role. */
    static ImageParts of(Map<String, String> roles) {
        return new ImageParts(Stream.of(RowTask.MESSAGES, RowTask.HISTORY, RowTask.CHAT, RowTask.CHOSEN)
                .flatMap(role -> Stream.ofNullable(roles.get(role)))
                .toList());
    }

    @Override
    public boolean test(JsonNode row) {
        return columns.stream()
                .anyMatch(column -> PART.matcher(row.path(column).toString()).find());
    }
}
