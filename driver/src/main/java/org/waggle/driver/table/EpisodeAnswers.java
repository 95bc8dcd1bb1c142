package org.waggle.driver.table;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Problem;
import org.waggle.common.episode.Trajectory;
import org.waggle.common.spi.Environment;
import org.waggle.common.spi.Sampler;
import org.waggle.driver.dataset.schema.BadRow;
import org.waggle.driver.dataset.schema.Values;
import org.waggle.driver.dataset.source.TypedRow;
import org.waggle.driver.dataset.validation.ReservedValues;
import org.waggle.driver.table.RowsWithColumns.Result;
import org.waggle.executor.inference.EpisodeRunner;
import org.waggle.executor.policy.OpenPolicy;

/**
 * Runs one episode for each row. Its last turn is the answer.
 *
 * @param single builds prompts and seeds, as for single turns
 * @param schema of the rows' {@link TypedRow#VALUES}, which they have if the environment takes all columns
 */
record EpisodeAnswers(Answers single, EpisodeRunner runner, String schema) implements RowsWithColumns.Work {
    @Override
    public List<Result> of(OpenPolicy policy, List<JsonNode> rows, int slots) {
        return Answers.sampled(
                rows,
                row -> request(policy, row),
                requests -> runner.run(policy, requests, single.settings()),
                EpisodeAnswers::result);
    }

    private Sampler.Request request(OpenPolicy policy, JsonNode row) throws BadRow {
        Sampler.Request request = single.request(policy, row);
        Environment environment = runner.environment().component();
        if (!environment.takesSourceColumns()) {
            return request;
        }
        JsonNode values = row.path(TypedRow.VALUES);
        ObjectNode typed = TypedRow.typed(schema, values.asText());
        Problem problem = ReservedValues.withColumns(
                environment, single.prompts().settings(row), Values.parsed(values), typed, request.problem());
        return new Sampler.Request(problem, request.prompt(), 0, 1, request.seed(), 0);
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
