package org.waggle.driver.dataset.format;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import java.util.Optional;
import org.waggle.common.storage.CellJson;
import org.waggle.common.storage.Json;
import org.waggle.driver.dataset.schema.BadRow;
import org.waggle.executor.prompt.task.RowTask;

/** TRL's stepwise supervision: {@code completions} is a list of steps, and {@code labels} has one label for each. */
record Stepwise() implements DatasetFormat {
    @Override
    public String name() {
        return "stepwise supervision";
    }

    @Override
    public void assign(Roles roles) {
        Optional<String> steps = roles.free("completions", "steps");
        if (steps.isPresent() && roles.free("labels").isPresent()) {
            roles.columns().put(RowTask.COMPLETION, steps.get());
            roles.assign(RowTask.LABEL, "labels");
        }
    }

    @Override
    public boolean matches(Roles roles) {
        return roles.has(RowTask.LABEL) && roles.schema().isList(roles.column(RowTask.LABEL));
    }

    /** Returns the steps of a row whose completion is a list of texts. */
    static Optional<ArrayNode> steps(RoleValues row) throws BadRow {
        JsonNode completion = row.value(RowTask.COMPLETION);
        // Text is parsed only beside a list of labels: an ordinary completion may be JSON too.
        JsonNode value = CellJson.parsed(row.value(RowTask.LABEL)).isArray() ? CellJson.parsed(completion) : completion;
        return areSteps(value) ? Optional.of((ArrayNode) value) : Optional.empty();
    }

    /** Returns whether a value is a non-empty list of texts other than messages as JSON. */
    static boolean areSteps(JsonNode value) {
        return value.isArray()
                && !value.isEmpty()
                && Json.elements(value).allMatch(JsonNode::isTextual)
                && !CellJson.parsed(value.get(0)).has(RowMessages.ROLE);
    }
}
