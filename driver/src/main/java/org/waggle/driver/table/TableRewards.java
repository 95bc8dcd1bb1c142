package org.waggle.driver.table;

import static org.apache.spark.sql.functions.lit;
import static org.apache.spark.sql.functions.struct;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.broadcast.Broadcast;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.types.StringType;
import org.waggle.common.data.Seed;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.Components;
import org.waggle.common.recipe.FailedReward;
import org.waggle.common.recipe.PromptRecipe;
import org.waggle.common.recipe.RewardRecipe;
import org.waggle.common.recipe.resolve.RecipeReader;
import org.waggle.common.storage.Storage;
import org.waggle.driver.dataset.source.ClassLabels;
import org.waggle.driver.dataset.source.Source;
import org.waggle.driver.dataset.validation.NamedClasses;
import org.waggle.driver.dataset.validation.RequiredColumns;
import org.waggle.driver.run.resolve.LazySpark;
import org.waggle.driver.run.resolve.RunResolutionContext;
import org.waggle.driver.spark.HadoopSettings;
import org.waggle.driver.spark.SparkSessions;
import org.waggle.driver.spark.Transfers;
import org.waggle.driver.spark.files.ClusterResources;
import org.waggle.driver.table.TableColumns.Resolved;
import org.waggle.driver.train.phase.PhasePlugin;
import org.waggle.executor.prompt.task.RowTask;
import org.waggle.executor.rollout.episode.EnvironmentReward;
import org.waggle.executor.rollout.inference.ComponentModels;
import org.waggle.executor.score.ScoreWorker;
import org.waggle.executor.score.reward.Finished;
import org.waggle.executor.score.reward.Length;

/**
 * Measures the reward of the completions that {@link TableModel} has added to a table.
 *
 * @param reward YAML: one reward, several by name, or the rewards and the composer of a recipe
 * @param prediction the column of completions; empty for the one that batch inference adds by default
 * @param input the prompt column; empty to infer it
 * @param tokenizer a model whose tokenizer gives rewards the tokens of a completion; empty for none
 */
public record TableRewards(String reward, String prediction, String input, String tokenizer) {
    private static final int REWARD_SECONDS = 600;

    /**
     * Returns the mean over all rows, which does not depend on their order or partitions.
     *
     * @throws RunException if the table is empty, a column is missing, or any row cannot be scored
     */
    public double mean(Dataset<Row> table) {
        return SparkSessions.within(table.sparkSession(), () -> {
            JavaSparkContext spark =
                    JavaSparkContext.fromSparkContext(table.sparkSession().sparkContext());
            RewardRecipe recipe = read(spark);
            // Never closed: the session is the caller's.
            LazySpark tables = new LazySpark(() -> spark, line -> {});
            try {
                return mean(
                        table, spark, tables.withTables(new ClusterResources(spark).prepare(recipe), Optional.empty()));
            } finally {
                tables.deleteOnExit();
            }
        });
    }

    private double mean(Dataset<Row> table, JavaSparkContext spark, RewardRecipe recipe) {
        String output = output(TableColumns.of(table));
        // Rewards get the table as it was in training, and no role goes to a column of the model's.
        Dataset<Row> given = table.drop(Stream.of("", TableModel.REASON, TableModel.SAMPLE, TableModel.EPISODE)
                .map(output::concat)
                .toArray(String[]::new));
        TableColumns columns = TableColumns.of(given);
        RequiredColumns required = RequiredColumns.NONE.with(recipe.rewards());
        Map<String, String> roles = new TableRoles(columns).inferredFrom(given, input);
        roles.remove(RowTask.IMAGES);
        new TableRoles(columns).requireAnswer(roles, required);
        Source.Encoded source =
                columns.encoded(roles.values().stream(), required.consumers().selection());
        Broadcast<RowRewards> work = Transfers.broadcast(
                spark,
                new RowRewards(
                        NamedClasses.of(source.decoder(), roles, required, ClassLabels.of(given.schema())),
                        TableRoles.rows(roles, true, new PromptRecipe.Plain()),
                        required,
                        ScoreWorker.of(recipe, REWARD_SECONDS, FailedReward.STOP, new Seed(0))
                                .withCode(),
                        tokenizer.isEmpty()
                                ? Map.of()
                                : TableModel.open(table.sparkSession(), tokenizer)
                                        .model()
                                        .spec()
                                        .files(),
                        table.schema().apply(output)));
        Dataset<Row> rows = table.select(
                struct(source.columns().toArray(Column[]::new)),
                TableColumns.column(output),
                optional(table, output + TableModel.REASON),
                optional(table, output + TableModel.SAMPLE));
        return RewardSum.mean(Transfers.collect(rows.javaRDD()
                .mapPartitions(part -> List.of(work.value().sum(part)).iterator())));
    }

    private static Column optional(Dataset<Row> table, String name) {
        return (TableColumns.of(table).isFree(name) ? lit(null) : TableColumns.column(name)).cast("string");
    }

    /** Returns the name of the column of completions. */
    private String output(TableColumns columns) {
        String name = prediction.isEmpty() ? TrainedColumns.written(columns) : prediction;
        Resolved column = columns.find(name)
                .orElseThrow(() -> RunException.input(
                        "Unknown column: %s (the table has %s; evaluate the result of transform, or set predictionCol)",
                        name, String.join(", ", columns.schema().fieldNames())));
        if (!(column.field().dataType() instanceof StringType)
                || !column.below().isEmpty()) {
            throw RunException.input(
                    "Invalid predictionCol: %s (must be a column of texts, but %s is %s)",
                    name, column.field().name(), column.field().dataType().simpleString());
        }
        return column.field().name();
    }

    private RewardRecipe read(JavaSparkContext spark) {
        if (reward.isBlank()) {
            throw RunException.input("Missing value: reward (set the evaluator's reward, such as math)");
        }
        Storage storage = HadoopSettings.storage(spark);
        RewardRecipe recipe = new RecipeReader(
                        PhasePlugin.components(), new RunResolutionContext(storage, spark.getConf()))
                .rewards("reward", reward);
        recipe.rewards().keySet().forEach(name -> requireOnlyText(recipe, name));
        new ComponentModels(recipe).validated(storage);
        return recipe;
    }

    /** Refuses what reads more of a completion than a table holds, and would get a made-up value. */
    private void requireOnlyText(RewardRecipe recipe, String name) {
        if (has(recipe, name, Finished.class) || has(recipe, name, EnvironmentReward.class)) {
            throw RunException.input(
                    "Cannot evaluate the reward %s: a text does not show how its completion or episode ended (leave it"
                            + " out of the evaluator's rewards)",
                    name);
        }
        if (has(recipe, name, Length.class) && tokenizer.isEmpty()) {
            throw RunException.input("Missing value: tokenizer (the reward %s counts tokens; name the model)", name);
        }
        if (recipe.composer().linearWeight(name).isEmpty()) {
            throw RunException.input(
                    "Invalid composer: must be weighted-sum, because others may read more than a text");
        }
    }

    private static boolean has(RewardRecipe recipe, String name, Class<?> type) {
        return !Components.find(Objects.requireNonNull(recipe.rewards().get(name)), type)
                .isEmpty();
    }
}
