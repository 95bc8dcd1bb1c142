package org.waggle.driver.table;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.types.StructField;
import org.waggle.common.data.Group;
import org.waggle.common.data.Problem;
import org.waggle.common.data.ScoredGroup;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.OneLine;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.PromptRecipe;
import org.waggle.driver.dataset.format.InferenceRows;
import org.waggle.driver.dataset.reader.RowDecoder;
import org.waggle.driver.dataset.schema.BadRow;
import org.waggle.driver.dataset.validation.RequiredColumns;
import org.waggle.driver.dataset.validation.RequiredColumnsCheck;
import org.waggle.driver.dataset.validation.ReservedValues;
import org.waggle.driver.run.evaluation.TextScorer;
import org.waggle.executor.model.policy.TokenizerCache;
import org.waggle.executor.prompt.task.RowTask;
import org.waggle.executor.score.ScoreWorker;

/**
 * Scores the rows of a partition, each as a group of one. A row holds a struct of the values that are read, the
 * completion, the reason why it is missing or unfinished, and the index of its sample.
 *
 * @param decoder reads the struct
 * @param tokenizer the files of the model that tokenizes the completions; empty for none
 * @param output the column of completions
 */
record RowRewards(
        RowDecoder decoder,
        InferenceRows prompts,
        RequiredColumns required,
        ScoreWorker rewards,
        Map<String, String> tokenizer,
        StructField output)
        implements Serializable {
    /** Rows that are scored together, so that a reward behind a server can take concurrent requests. */
    private static final int BATCH = 256;

    private static final int SHOWN_CHARACTERS = 120;

    /** Adds up the rewards, or returns the first failure that the user can fix, which a retry would only repeat. */
    RewardSum sum(Iterator<Row> rows) {
        TextScorer scorer = new TextScorer(rewards, tokens())
                .with(prompts.parts().keySet().stream()
                        .filter(RowTask::reachesRewards)
                        .collect(Collectors.toSet()));
        RewardSum sum = RewardSum.NONE;
        try {
            while (rows.hasNext()) {
                List<Group> batch = new ArrayList<>();
                while (rows.hasNext() && batch.size() < BATCH) {
                    batch.add(group(scorer, rows.next()));
                }
                sum = scorer.rewards().score(batch).stream()
                        .map(RowRewards::reward)
                        .reduce(sum, RewardSum::plus);
            }
            return sum;
        } catch (RunException e) {
            if (e.kind() != FailureKind.INPUT) {
                throw e;
            }
            return RewardSum.failed(e);
        }
    }

    private Function<String, int[]> tokens() {
        return tokenizer.isEmpty()
                ? text -> new int[0]
                : TokenizerCache.prompts(tokenizer, new PromptRecipe.Plain()).tokenizer()::encode;
    }

    private Group group(TextScorer scorer, Row row) {
        Row values = row.getStruct(0);
        Object shown = values;
        try {
            JsonNode json = decoder.decode(values);
            shown = json;
            if (row.isNullAt(1)) {
                throw new BadRow(
                        "column '%s' is null%s", output.name(), row.isNullAt(2) ? "" : ": " + row.getString(2));
            }
            Problem problem = problem(json, values);
            // Seeds a reward by content, so that scores do not depend on partitions.
            int ordinal = (problem.id() + row.getString(1) + row.getString(3)).hashCode() & Integer.MAX_VALUE;
            Group text = scorer.group(ordinal, problem, List.of(row.getString(1)), Map.of());
            return text.with(
                    List.of(Ending.restored(text.completions().get(0), row.getString(2), Ending.opened(output))));
        } catch (BadRow e) {
            throw unscored(shown, e.marked());
        } catch (RunException e) {
            throw e.withSuffix(" (row %s)".formatted(excerpt(shown)));
        }
    }

    /** Returns a row's problem. Its id, by which a reward's failure names it, quotes the prompt. */
    private Problem problem(JsonNode json, Row values) throws BadRow {
        RowTask settings = prompts.settings(json);
        Problem read =
                ReservedValues.withColumns(required, settings, json, decoder.typed(values), prompts.problem(json));
        new RequiredColumnsCheck(settings, required).check(json, read, false);
        String id = "%s '%s'".formatted(read.id(), excerpt(read.prompt()));
        return new Problem(id, read.prompt(), read.chat(), read.answer(), read.extra());
    }

    private static RewardSum reward(ScoredGroup scored) {
        if (!Double.isFinite(scored.rewards()[0])) {
            Map<String, String> extra = scored.group().completions().get(0).extra();
            throw unscored(
                    "with the prompt '%s'".formatted(scored.group().problem().prompt()),
                    extra.getOrDefault(ScoredGroup.FAILURE, "its reward is not finite"));
        }
        return RewardSum.of(scored.rewards()[0]);
    }

    private static RunException unscored(Object row, String reason) {
        return new RunException(
                FailureKind.INPUT,
                "Cannot evaluate the row %s: %s (correct such rows, or filter them out)"
                        .formatted(excerpt(row), reason));
    }

    private static String excerpt(Object value) {
        String text = OneLine.of(value);
        return text.length() <= SHOWN_CHARACTERS ? text : text.substring(0, SHOWN_CHARACTERS) + "…";
    }
}
