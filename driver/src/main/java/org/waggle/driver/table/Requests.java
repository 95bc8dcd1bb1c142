package org.waggle.driver.table;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;
import org.waggle.common.failure.RunException;
import org.waggle.common.spi.Sampler.Request;
import org.waggle.driver.dataset.format.InferenceRows;
import org.waggle.driver.dataset.image.RowImages;
import org.waggle.driver.dataset.schema.BadRow;
import org.waggle.driver.dataset.schema.RowValues;
import org.waggle.driver.dataset.validation.RequiredColumns;
import org.waggle.driver.dataset.validation.ReservedValues;
import org.waggle.driver.table.RowsWithColumns.Input;
import org.waggle.driver.table.RowsWithColumns.Result;
import org.waggle.executor.model.policy.OpenPolicy;
import org.waggle.executor.prompt.image.ImageFile;
import org.waggle.executor.rollout.ReasoningTokens;

/**
 * Turns rows into requests for completions.
 *
 * @param required whether an environment or a reward reads all columns of a row
 * @param repeated detects rows with the same seed; null if generation is not random
 */
record Requests(
        InferenceRows prompts,
        RowSampling draws,
        RequiredColumns required,
        @Nullable RepeatedSeeds repeated,
        OmissionCheck omissions)
        implements Serializable {
    Requests(InferenceRows prompts, RowSampling draws, RequiredColumns required, @Nullable RepeatedSeeds repeated) {
        this(prompts, draws, required, repeated, new OmissionCheck());
    }

    /** Computes the room that a request's prompt must leave. */
    @FunctionalInterface
    interface Limit {
        /**
         * Returns the tokens of the context that the request's completion needs.
         *
         * @throws BadRow if the request cannot be served
         */
        int needed(Request request) throws BadRow;
    }

    /**
     * Samples all valid rows together and returns the results, [rows][samples]. An invalid row's results hold the
     * reason why it is invalid.
     */
    List<List<Result>> sampled(
            OpenPolicy policy,
            List<Input> rows,
            Limit limit,
            Function<List<Request>, List<List<Completion>>> sampler,
            Function<Completion, Result> result) {
        List<@Nullable Result> refused = new ArrayList<>();
        List<Request> requests = new ArrayList<>();
        for (Input row : rows) {
            try {
                requests.add(request(policy, row, limit));
                refused.add(null);
            } catch (BadRow | RunException e) {
                refused.add(Result.none(String.valueOf(e.getMessage())));
            }
        }
        List<List<Completion>> completions = sampler.apply(requests);
        Iterator<List<Result>> results = IntStream.range(0, requests.size())
                .mapToObj(i -> completions.get(i).stream()
                        .map(each -> ReasoningTokens.noted(
                                policy.tokenizer(), requests.get(i).prompt(), each))
                        .map(result)
                        .toList())
                .iterator();
        return refused.stream()
                .map(no -> no == null ? results.next() : Collections.nCopies(draws.samples(), no))
                .toList();
    }

    private Request request(OpenPolicy policy, Input row, Limit limit) throws BadRow {
        Problem problem = new RowImages(row.values()).addedTo(prompts.problem(row.values()));
        TextLimit.require(policy, problem, "");
        policy.prompts().validate(problem);
        // The environment decides what an episode's template gets.
        if (!required.consumers().openEpisodes()) {
            omissions.require(policy.prompts(), problem, false);
        }
        int[] tokens = policy.prompts().tokens(problem);
        Seed seed = seed(problem, row.values());
        if (required.consumers().takeSourceColumns()) {
            problem = ReservedValues.withColumns(
                    required, prompts.settings(row.values()), row.values(), row.typed(), problem);
        }
        Request request = new Request(problem, tokens, 0, draws.samples(), seed, 0);
        int room = policy.spec().text().maxPositions() - limit.needed(request);
        if (tokens.length == 0 || tokens.length > room) {
            throw new BadRow("%d tokens (must be 1 to %d)", tokens.length, room);
        }
        if (repeated != null) {
            repeated.add(seed.value());
        }
        return request;
    }

    /** Derives a row's seed from its values, so that the row's position in the table doesn't matter. */
    private Seed seed(Problem problem, JsonNode row) throws BadRow {
        String images = ImageFile.of(problem).stream().map(ImageFile::name).collect(Collectors.joining());
        Seed seed = new Seed(draws.seed())
                .at((problem.chat().isEmpty()
                                ? problem.prompt()
                                : problem.chat().json())
                        + images);
        Optional<JsonNode> own =
                draws.seedColumn().isEmpty() ? Optional.empty() : RowValues.optional(row, draws.seedColumn());
        return own.map(value -> seed.at("row").at(RowValues.shown(value))).orElse(seed);
    }
}
