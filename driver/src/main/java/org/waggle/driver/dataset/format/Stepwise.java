package org.waggle.driver.dataset.format;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import java.util.Optional;
import org.waggle.common.storage.Json;
import org.waggle.driver.dataset.schema.BadRow;
import org.waggle.driver.dataset.schema.RowValues;
import org.waggle.executor.task.RowTask;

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
        JsonNode value =
                RowValues.parsed(row.value(RowTask.LABEL)).isArray() ? RowValues.parsed(completion) : completion;
        return value instanceof ArrayNode list
                        && !list.isEmpty()
                        && Json.elements(list).allMatch(JsonNode::isTextual)
                        && !RowValues.parsed(list.get(0)).has(RowMessages.ROLE)
                ? Optional.of(list)
                : Optional.empty();
    }
}
