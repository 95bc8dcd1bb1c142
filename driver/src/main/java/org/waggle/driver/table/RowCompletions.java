package org.waggle.driver.table;

import java.util.List;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.spi.Sampler.Request;
import org.waggle.driver.table.RowsWithColumns.Input;
import org.waggle.driver.table.RowsWithColumns.Result;
import org.waggle.executor.model.policy.OpenPolicy;
import org.waggle.executor.model.policy.SlotPlanner;
import org.waggle.executor.rollout.CollectedRollout;

/** Generates the completions of each row. */
record RowCompletions(Requests requests, SamplingSettings settings) implements RowsWithColumns.Work {
    @Override
    public List<List<Result>> of(OpenPolicy policy, List<Input> rows, SlotPlanner slots) {
        return requests.sampled(
                policy,
                rows,
                request -> requests.draws().limit().needed(settings.maxTokens()),
                valid -> CollectedRollout.of(
                        policy, valid, request -> fitted(policy, request), slots, session -> session),
                Result::ofText);
    }

    private SamplingSettings fitted(OpenPolicy policy, Request request) {
        return requests.draws().limit().fitted(settings, policy.spec(), request);
    }
}
