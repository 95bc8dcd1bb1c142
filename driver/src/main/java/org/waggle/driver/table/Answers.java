package org.waggle.driver.table;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Problem;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.data.Seed;
import org.waggle.common.failure.RunException;
import org.waggle.common.spi.Sampler;
import org.waggle.driver.dataset.format.InferenceRows;
import org.waggle.driver.dataset.schema.BadRow;
import org.waggle.driver.dataset.schema.Values;
import org.waggle.driver.table.RowsWithColumns.Result;
import org.waggle.executor.policy.OpenPolicy;
import org.waggle.executor.rollout.CollectedRollout;

/** Generates one completion for each row. */
record Answers(InferenceRows prompts, SamplingSettings settings, long seed) implements RowsWithColumns.Work {
    /** Turns a row into a request. */
    @FunctionalInterface
    interface Requests {
        Sampler.Request of(JsonNode row) throws BadRow;
    }

    @Override
    public List<Result> of(OpenPolicy policy, List<JsonNode> rows, int slots) {
        return sampled(
                rows,
                row -> request(policy, row),
                requests -> CollectedRollout.of(policy, requests, settings, slots, session -> session),
                completion -> Result.of(completion.text()));
    }

    /** Samples the valid rows together; each other row gets the reason why it is invalid. */
    static List<Result> sampled(
            List<JsonNode> rows,
            Requests request,
            Function<List<Sampler.Request>, List<List<Completion>>> sampler,
            Function<Completion, Result> result) {
        List<@Nullable Result> refused = new ArrayList<>();
        List<Sampler.Request> requests = new ArrayList<>();
        for (JsonNode row : rows) {
            try {
                requests.add(request.of(row));
                refused.add(null);
            } catch (BadRow | RunException e) {
                refused.add(Result.none(String.valueOf(e.getMessage())));
            }
        }
        Iterator<List<Completion>> completions = sampler.apply(requests).iterator();
        return refused.stream()
                .map(no -> no == null ? result.apply(completions.next().get(0)) : no)
                .toList();
    }

    Sampler.Request request(OpenPolicy policy, JsonNode row) throws BadRow {
        if (Values.optional(row, prompts.prompt()).isEmpty()) {
            throw new BadRow("no text");
        }
        Problem problem = prompts.problem(row);
        policy.prompts().validate(problem);
        int[] tokens = policy.prompts().tokens(problem);
        int room = policy.spec().shape().maxPositions() - settings.maxTokens();
        if (tokens.length == 0 || tokens.length > room) {
            throw new BadRow("%d tokens (must be 1 to %d)", tokens.length, room);
        }
        // Seeded by the prompt, so that the row's position doesn't matter.
        String name =
                problem.chat().isEmpty() ? problem.prompt() : problem.chat().json();
        return new Sampler.Request(problem, tokens, 0, 1, new Seed(seed).at(name), 0);
    }
}
