package org.waggle.driver.table;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import org.waggle.common.data.Group;
import org.waggle.driver.table.RowsWithColumns.Result;
import org.waggle.executor.policy.OpenPolicy;
import org.waggle.executor.score.SamplerRunner;

/** Generates one completion for each row with a sampler of the user's choice. */
record SearchedAnswers(WholeRows requests, SamplerRunner runner) implements RowsWithColumns.Work {
    @Override
    public List<Result> of(OpenPolicy policy, List<JsonNode> rows, int slots) {
        return Answers.sampled(
                rows,
                row -> requests.request(policy, row),
                valid -> runner.run(policy, valid, slots).stream()
                        .map(Group::completions)
                        .toList(),
                completion -> Result.of(completion.text()));
    }
}
