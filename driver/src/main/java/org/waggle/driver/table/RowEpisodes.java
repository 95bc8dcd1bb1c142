package org.waggle.driver.table;

import java.util.List;
import org.waggle.common.data.Completion;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.episode.Trajectory;
import org.waggle.driver.table.RowsWithColumns.Input;
import org.waggle.driver.table.RowsWithColumns.Result;
import org.waggle.executor.inference.EpisodeRunner;
import org.waggle.executor.policy.OpenPolicy;
import org.waggle.executor.policy.SlotPlanner;

/** Runs the episodes of each row. An episode's last turn is its answer. */
record RowEpisodes(Requests requests, SamplingSettings settings, EpisodeRunner runner) implements RowsWithColumns.Work {
    @Override
    public List<List<Result>> of(OpenPolicy policy, List<Input> rows, SlotPlanner slots) {
        return requests.sampled(
                policy,
                rows,
                request -> settings.maxTokens(),
                valid -> runner.run(policy, valid, settings, slots),
                RowEpisodes::result);
    }

    @Override
    public Object components() {
        return runner.environment().component();
    }

    @Override
    public SlotPlanner.Workload workload() {
        return SlotPlanner.Workload.TEXTS;
    }

    private static Result result(Completion completion) {
        String transcript = completion.extra().get(Completion.EPISODE);
        String failure = completion.extra().get(Completion.EPISODE_FAILURE);
        if (failure != null) {
            return new Result(null, failure, transcript);
        }
        Trajectory episode = Trajectory.of(completion).orElseThrow();
        boolean endsInCall = !episode.turns()
                .get(episode.turns().size() - 1)
                .action()
                .calls()
                .isEmpty();
        return endsInCall && episode.end() != Trajectory.End.TERMINATED
                ? new Result(null, "the episode ended in a tool call (%s)".formatted(episode.end()), transcript)
                : new Result(completion.text(), null, transcript);
    }
}
