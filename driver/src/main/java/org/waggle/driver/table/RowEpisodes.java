package org.waggle.driver.table;

import java.util.List;
import java.util.Optional;
import org.apache.spark.SparkContext;
import org.apache.spark.api.java.JavaSparkContext;
import org.jspecify.annotations.Nullable;
import org.waggle.common.data.Completion;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.episode.ToolError;
import org.waggle.common.episode.Trajectory;
import org.waggle.driver.run.resolve.EnvironmentSpec;
import org.waggle.driver.run.resolve.LazySpark;
import org.waggle.driver.run.resolve.RunResolutionContext;
import org.waggle.driver.spark.HadoopSettings;
import org.waggle.driver.table.RowsWithColumns.Input;
import org.waggle.driver.table.RowsWithColumns.Result;
import org.waggle.executor.model.policy.OpenPolicy;
import org.waggle.executor.model.policy.SlotPlanner;
import org.waggle.executor.rollout.LimitKind;
import org.waggle.executor.rollout.inference.EpisodeRunner;

/** Runs the episodes of each row. An episode's last turn is its answer. */
record RowEpisodes(Requests requests, SamplingSettings settings, EpisodeRunner runner) implements RowsWithColumns.Work {
    /** Prepares an environment for the executors. */
    static EpisodeRunner runner(SparkContext context, String environment, SamplingSettings settings, LimitKind kind) {
        RunResolutionContext resolution = new RunResolutionContext(HadoopSettings.storage(context), context.getConf());
        // Never closed: the session is the caller's, and the rows are computed later.
        LazySpark spark = new LazySpark(() -> JavaSparkContext.fromSparkContext(context), line -> {});
        try {
            return EnvironmentSpec.read(resolution, "environment", environment, List.of())
                    .withLength(settings.maxTokens(), kind)
                    .preparedOn(spark.context())
                    .runner(spark);
        } finally {
            spark.deleteOnExit();
        }
    }

    @Override
    public List<List<Result>> of(OpenPolicy policy, List<Input> rows, SlotPlanner slots) {
        return requests.sampled(
                policy,
                rows,
                request -> requests.draws().limit().needed(settings.maxTokens()),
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
        boolean endsInCall = !episode.lastTurn().orElseThrow().action().calls().isEmpty();
        return endsInCall && episode.end() != Trajectory.End.TERMINATED
                ? new Result(null, "the episode ended in a tool call (%s)".formatted(episode.end()), transcript)
                : new Result(completion.text(), reason(completion), transcript);
    }

    /** An answer that was given without a working tool is a guess. */
    private static @Nullable String reason(Completion completion) {
        return Optional.ofNullable(Ending.reason(completion))
                .or(() -> ToolError.ofSetupIn(completion).map(ToolError::described))
                .orElse(null);
    }
}
