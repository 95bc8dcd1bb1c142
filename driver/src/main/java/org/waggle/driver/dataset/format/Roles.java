package org.waggle.driver.dataset.format;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.util.Optional;
import java.util.SortedMap;
import java.util.stream.Stream;
import org.waggle.driver.dataset.schema.Schema;
import org.waggle.executor.prompt.task.RowTask;

/**
 * The roles assigned so far to the columns of a dataset.
 *
 * @param columns role to column; mutable
 */
record Roles(Schema schema, SortedMap<String, String> columns) {
    /** Assigns a role, unless it is already assigned, to the first candidate column that exists and has no role yet. */
    void assign(String role, String... candidates) {
        free(candidates).ifPresent(column -> columns.putIfAbsent(role, column));
    }

    /** Returns the first candidate column that exists in the dataset and has no role yet. */
    Optional<String> free(String... candidates) {
        return Stream.of(candidates)
                .flatMap(name -> schema.find(name).or(() -> Optional.of(name).filter(schema::hasValues)).stream())
                .filter(column -> !columns.containsValue(column))
                .findFirst();
    }

    boolean has(String role) {
        return columns.containsKey(role);
    }

    boolean hasPrompt() {
        return has(RowTask.PROMPT) || has(RowTask.MESSAGES);
    }

    boolean hasReply() {
        return has(RowTask.COMPLETION)
                || has(RowTask.ANSWER)
                || schema.find(RowTask.CHOSEN).isPresent();
    }

    /** Returns the column of a role; empty if there is none. */
    String column(String role) {
        return columns.getOrDefault(role, "");
    }

    boolean isIn(String role, String column) {
        return column(role).strip().equalsIgnoreCase(column);
    }

    JsonNode sample(String role) {
        return has(role) ? schema.sample(column(role)) : MissingNode.getInstance();
    }
}
