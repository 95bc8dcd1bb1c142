package org.waggle.driver.table;

import static org.apache.spark.sql.functions.struct;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.io.Serializable;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.broadcast.Broadcast;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.jspecify.annotations.Nullable;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Group;
import org.waggle.common.data.Problem;
import org.waggle.common.data.ScoredGroup;
import org.waggle.common.data.Seed;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.OneLine;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.FailedReward;
import org.waggle.common.recipe.PromptRecipe;
import org.waggle.common.recipe.RewardRecipe;
import org.waggle.common.spi.Composer;
import org.waggle.driver.dataset.format.DatasetFormats;
import org.waggle.driver.dataset.format.InferenceRows;
import org.waggle.driver.dataset.image.RowImages;
import org.waggle.driver.dataset.label.LabelType;
import org.waggle.driver.dataset.reader.RowDecoder;
import org.waggle.driver.dataset.schema.BadRow;
import org.waggle.driver.dataset.schema.RowValues;
import org.waggle.driver.dataset.source.ClassLabels;
import org.waggle.driver.dataset.source.LabelColumn;
import org.waggle.driver.dataset.source.Source;
import org.waggle.driver.dataset.validation.NamedClasses;
import org.waggle.driver.dataset.validation.RequiredColumns;
import org.waggle.driver.dataset.validation.RequiredColumnsCheck;
import org.waggle.driver.dataset.validation.ReservedValues;
import org.waggle.driver.run.evaluation.TextScorer;
import org.waggle.driver.spark.Transfers;
import org.waggle.executor.model.policy.TokenizerCache;
import org.waggle.executor.prompt.task.RowTask;
import org.waggle.executor.score.ScoreWorker;

/**
 * Scores texts as the completions of a table's rows, each as a group of one.
 *
 * @param decoder reads the struct of a row's values
 * @param label gives the ground truth its text form; null to read it as it is
 */
record RowRewards(
        RowDecoder decoder,
        InferenceRows prompts,
        RequiredColumns required,
        ScoreWorker rewards,
        @Nullable LabelType label)
        implements Serializable {
    /** Rows that are scored together, so that a reward behind a server can take concurrent requests. */
    static final int BATCH = 256;

    private static final int REWARD_SECONDS = 600;
    private static final int SHOWN_CHARACTERS = 120;

    /**
     * A scorer on the executors.
     *
     * @param values the struct that it reads a row from
     */
    record Sent(Broadcast<RowRewards> scorer, Column values) {}

    /**
     * What is known of the model that wrote some texts.
     *
     * @param tokenizer its files; empty for none
     * @param opened see {@link Ending#opened}
     */
    record Writer(Map<String, String> tokenizer, String opened) implements Serializable {
        private int[] tokens(String text) {
            return tokenizer.isEmpty()
                    ? new int[0]
                    : TokenizerCache.prompts(tokenizer, new PromptRecipe.Plain())
                            .tokenizer()
                            .encode(text);
        }
    }

    /**
     * A text to score.
     *
     * @param reason why it is unfinished; null if it is finished
     * @param sample its index among the row's samples; null if they have none
     * @param episode a value of {@link Ending#episodes}
     */
    record Reply(
            Problem problem,
            String text,
            @Nullable String reason,
            @Nullable String sample,
            @Nullable String episode) {}

    /**
     * Sends the executors a scorer for a table without the models' columns.
     *
     * @param asked the format whose system message states the task for judges; none if the rows do
     * @throws RunException if a reward needs a ground truth, and no column has that role
     */
    static Sent of(
            Dataset<Row> table,
            RowReading reading,
            TextRewards rewards,
            Composer composer,
            @Nullable LabelType label,
            List<PromptRecipe> asked) {
        TableColumns columns = TableColumns.of(table);
        RequiredColumns required = RequiredColumns.NONE.with(rewards.declared());
        Map<String, String> roles = reading.roles();
        new TableRoles(columns).requireAnswer(roles, required);
        Source.Encoded source =
                columns.encoded(roles.values().stream(), required.consumers().selection());
        Column values = struct(source.columns().toArray(Column[]::new));
        RowDecoder decoder = NamedClasses.of(source.decoder(), roles, required, ClassLabels.of(table.schema()));
        ScoreWorker worker = ScoreWorker.of(
                new RewardRecipe(rewards.bound(), composer), REWARD_SECONDS, FailedReward.STOP, new Seed(0));
        RowRewards scorer = new RowRewards(
                reading.withImages(decoder, table, rewards.maySeeImages()),
                prompts(reading, table.select(values), decoder),
                required,
                worker.forPolicies(asked),
                label);
        return new Sent(
                Transfers.broadcast(
                        JavaSparkContext.fromSparkContext(table.sparkSession().sparkContext()), scorer),
                values);
    }

    /** A column in which no value matches its expression holds the extracted parts, as another benchmark's may. */
    private static InferenceRows prompts(RowReading reading, Dataset<Row> values, RowDecoder decoder) {
        InferenceRows all = reading.rows(true, new PromptRecipe.Plain());
        Map<String, String> matched = new TreeMap<>(all.extract());
        matched.keySet()
                .removeIf(role ->
                        !LabelColumn.matchesAny(values.javaRDD().map(row -> row.getStruct(0)), decoder, all, role));
        return new InferenceRows(all.prompt(), all.parts(), matched, all.hasTemplate(), all.prefills());
    }

    /** Returns whether a row has a value that does not match its expression, so that training cannot use it. */
    boolean isUnmatched(Row values) {
        return !prompts.extract().isEmpty()
                && decoder.tryDecode(values).filter(prompts::isUnmatched).isPresent();
    }

    /**
     * Returns a row's problem. Its id, by which a reward's failure names it, quotes the prompt.
     *
     * @throws BadRow if it lacks the prompt, the label, or what a reward needs
     */
    Problem problem(Row values) throws BadRow {
        JsonNode json = decoder.decode(values);
        try {
            if (!prompts.prompt().isEmpty()) {
                RowValues.present(json, prompts.prompt());
            }
            prompts.requireMatches(json);
            RowTask settings = prompts.settings(json);
            Problem plain = new RowImages(json).addedTo(prompts.problem(json));
            Problem labelled =
                    new Problem(plain.id(), plain.prompt(), plain.chat(), answer(json, plain), plain.extra());
            Problem read = ReservedValues.withColumns(required, settings, json, decoder.typed(values), labelled);
            new RequiredColumnsCheck(settings, required).check(json, read, false);
            String id = "%s '%s'".formatted(read.id(), excerpt(read.prompt()));
            return new Problem(id, read.prompt(), read.chat(), read.answer(), read.extra());
        } catch (RunException e) {
            throw e.withSuffix(" (row %s)".formatted(excerpt(json)));
        }
    }

    /** The label of a multiple-choice question has become a letter. */
    private String answer(JsonNode json, Problem read) throws BadRow {
        String column = prompts.parts().get(RowTask.ANSWER);
        if (label == null || column == null) {
            return read.answer();
        }
        JsonNode value = RowValues.present(json, column);
        if (read.answer().isBlank()) {
            throw new BadRow("column '%s' is empty", column);
        }
        JsonNode extracted = prompts.extract().containsKey(RowTask.ANSWER) ? new TextNode(read.answer()) : value;
        return DatasetFormats.hasChoices(prompts.parts()) ? read.answer() : label.text(extracted, column);
    }

    /**
     * Scores texts, and keeps their order. The reward is NaN if none applies.
     *
     * @throws RunException if a reward fails
     */
    List<ScoredGroup> scored(List<Reply> replies, Writer writer) {
        TextScorer scorer = new TextScorer(rewards, writer::tokens)
                .with(prompts.parts().keySet().stream()
                        .filter(RowTask::reachesRewards)
                        .collect(Collectors.toSet()));
        return scorer.rewards()
                .score(replies.stream()
                        .map(reply -> group(scorer, reply, writer.opened()))
                        .toList());
    }

    private static Group group(TextScorer scorer, Reply reply, String opened) {
        // Seeds a reward by content, so that scores do not depend on partitions.
        int ordinal = (reply.problem().id() + reply.text() + reply.sample()).hashCode() & Integer.MAX_VALUE;
        Group text = scorer.group(ordinal, reply.problem(), List.of(reply.text()), Map.of());
        Completion ended = Ending.restored(text.completions().get(0), reply.reason(), opened);
        return text.with(List.of(Ending.inEpisode(ended, reply.episode())));
    }

    /** Returns the message of a failure that the user can fix, which a retry would only repeat. Throws any other. */
    static String fixable(RunException failure) {
        if (failure.kind() != FailureKind.INPUT) {
            throw failure;
        }
        return failure.marked();
    }

    static String excerpt(Object value) {
        String text = OneLine.of(value);
        return text.length() <= SHOWN_CHARACTERS ? text : text.substring(0, SHOWN_CHARACTERS) + "…";
    }
}
