package org.waggle.driver.dataset.snapshot;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.Serializable;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.waggle.common.data.Problem;
import org.waggle.driver.dataset.schema.Schema;
import org.waggle.executor.text.tokenizer.ReservedExtra;

/**
 * Fills in a problem's missing source columns and converts its CSV cells, using the schema of the whole dataset.
 *
 * @param names the columns that rewards receive; a missing column becomes null
 * @param typed the CSV columns whose cells are all numbers or booleans
 */
public record SourceColumns(List<String> names, List<String> typed) implements Serializable {
    Problem completed(Problem problem) {
        if (!(ReservedExtra.json(problem, ReservedExtra.COLUMNS) instanceof ObjectNode columns)) {
            return problem;
        }
        names.forEach(name -> columns.putIfAbsent(name, columns.nullNode()));
        typed.forEach(name -> columns.set(name, Schema.typed(columns.path(name))));
        Map<String, String> extra = new TreeMap<>(problem.extra());
        extra.put(ReservedExtra.COLUMNS, columns.toString());
        return new Problem(problem.id(), problem.prompt(), problem.chat(), problem.answer(), extra);
    }
}
