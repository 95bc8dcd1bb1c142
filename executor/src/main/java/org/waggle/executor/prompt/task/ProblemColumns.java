package org.waggle.executor.prompt.task;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.util.Map;
import java.util.TreeMap;
import org.waggle.common.data.Problem;
import org.waggle.common.storage.CellJson;
import org.waggle.executor.text.tokenizer.ReservedExtra;

/**
 * The dataset columns of a problem, for a reward that takes source columns. Names ignore case, and a role in
 * {@code task.columns} takes precedence over a column of that name.
 */
public final class ProblemColumns {
    private final Map<String, JsonNode> columns = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);

    /** Reads the columns of a problem. */
    public ProblemColumns(Problem problem) {
        ReservedExtra.json(problem, ReservedExtra.COLUMNS)
                .properties()
                .forEach(column -> columns.put(column.getKey().strip(), column.getValue()));
        problem.extra().forEach((role, value) -> columns.put(role, new TextNode(value)));
        columns.put(RowTask.ANSWER, new TextNode(problem.answer()));
    }

    /** Returns a column's value, or a missing node. Text that holds a list or an object is parsed. */
    public JsonNode value(String name) {
        return CellJson.parsed(columns.getOrDefault(name, MissingNode.getInstance()));
    }
}
