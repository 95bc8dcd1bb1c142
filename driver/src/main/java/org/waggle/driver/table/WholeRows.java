package org.waggle.driver.table;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.Serializable;
import org.waggle.common.data.Problem;
import org.waggle.common.spi.Sampler;
import org.waggle.driver.dataset.schema.BadRow;
import org.waggle.driver.dataset.schema.Values;
import org.waggle.driver.dataset.source.TypedRow;
import org.waggle.driver.dataset.validation.Needs;
import org.waggle.driver.dataset.validation.ReservedValues;
import org.waggle.executor.policy.OpenPolicy;

/**
 * Makes requests whose problems carry all columns of their rows, if an environment or a reward reads them.
 *
 * @param single builds prompts and seeds
 * @param schema of the rows' {@link TypedRow#VALUES}, which they have if {@link #areNeeded}
 */
record WholeRows(Answers single, Needs needs, String schema) implements Serializable {
    boolean areNeeded() {
        return needs.consumers().takeSourceColumns();
    }

    Sampler.Request request(OpenPolicy policy, JsonNode row) throws BadRow {
        Sampler.Request request = single.request(policy, row);
        if (!areNeeded()) {
            return request;
        }
        JsonNode values = row.path(TypedRow.VALUES);
        ObjectNode typed = TypedRow.typed(schema, values.asText());
        Problem problem = ReservedValues.withColumns(
                needs, single.prompts().settings(row), Values.parsed(values), typed, request.problem());
        return new Sampler.Request(problem, request.prompt(), 0, 1, request.seed(), 0);
    }
}
