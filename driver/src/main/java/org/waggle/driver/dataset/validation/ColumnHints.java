package org.waggle.driver.dataset.validation;

import com.fasterxml.jackson.databind.node.TextNode;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.waggle.common.message.Term;
import org.waggle.driver.dataset.schema.ColumnPath;
import org.waggle.driver.dataset.schema.ColumnTemplate;
import org.waggle.driver.dataset.unread.ColumnName;
import org.waggle.executor.prompt.task.RowTask;

/** Advises on the column that holds the answer. */
final class ColumnHints {
    private ColumnHints() {}

    /** Suggests an answer column: an unused column that is named like a class label, or else the only unused column. */
    static Optional<String> answerCandidate(RowTask settings, List<String> names) {
        List<String> unused = names.stream()
                .filter(name -> !settings.columns().containsValue(name) && !ColumnPath.isInternal(name))
                .toList();
        return unused.stream()
                .filter(name -> ColumnName.of(name).isClass())
                .findFirst()
                .or(() -> unused.stream().filter(name -> unused.size() == 1).findFirst());
    }

    /**
     * Returns advice on the settings that make a column the answer. The advice lists the other roles too, because
     * explicit roles turn detection off.
     */
    static String asAnswer(RowTask settings, String column) {
        return "if '%s' is the answer, use %s".formatted(column, options(settings, RowTask.ANSWER, column));
    }

    static String options(Map<String, String> roles) {
        return Term.SET.of(roles.entrySet().stream()
                .map(role -> "task.columns." + role.getKey() + "="
                        + (ColumnTemplate.is(role.getValue()) ? new TextNode(role.getValue()) : role.getValue()))
                .toArray(String[]::new));
    }

    /**
     * Returns the options that give a role to a column. They list the other roles too, since stating one ends
     * detection.
     */
    static String options(RowTask settings, String role, String column) {
        Map<String, String> roles = new LinkedHashMap<>(settings.columns());
        roles.put(role, column);
        return options(roles);
    }
}
