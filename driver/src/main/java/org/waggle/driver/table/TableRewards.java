package org.waggle.driver.table;

import static org.apache.spark.sql.functions.lit;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.spark.api.java.JavaRDD;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.broadcast.Broadcast;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.types.StringType;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.storage.StorageLevel;
import org.jspecify.annotations.Nullable;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.Components;
import org.waggle.common.recipe.RewardRecipe;
import org.waggle.common.spi.Composer;
import org.waggle.driver.dataset.label.LabelType;
import org.waggle.driver.dataset.source.LabelColumn;
import org.waggle.driver.spark.SparkSessions;
import org.waggle.driver.spark.Transfers;
import org.waggle.driver.table.TableColumns.Resolved;
import org.waggle.executor.score.reward.Length;

/**
 * Measures the reward of the completions that {@link TableModel} has added to a table.
 *
 * @param reward YAML: one reward, several by name, or the rewards and the composer of a recipe
 * @param prediction the column of completions or {@link TypedPredictions}; empty for the one that batch inference adds
 *     by default
 * @param input the prompt column; empty to infer it
 * @param label the column of ground truths; empty for {@code label} beside typed predictions, or else to infer it
 * @param tokenizer a model whose tokenizer gives rewards the tokens of a completion; empty for none
 */
public record TableRewards(String reward, String prediction, String input, String label, String tokenizer) {
    private static final String USUAL_LABEL = "label";

    /**
     * Returns the mean over the rows that match {@code task.extract}. It does not depend on their order or partitions.
     *
     * @throws RunException if the table is empty, a column is missing, or any row cannot be scored
     */
    public double mean(Dataset<Row> table) {
        return SparkSessions.within(table.sparkSession(), () -> {
            JavaSparkContext spark =
                    JavaSparkContext.fromSparkContext(table.sparkSession().sparkContext());
            RewardRecipe recipe = read(spark);
            TextRewards rewards = TextRewards.of(spark, recipe);
            TableColumns columns = TableColumns.of(table);
            if (RowReading.of(TypedPredictions.texts(columns, output(columns)))
                    .extract()
                    .isEmpty()) {
                return mean(table, rewards, recipe.composer());
            }
            // Each expression takes a look at the rows, which must not generate them again.
            JavaRDD<Row> kept = Transfers.persistAny(table.javaRDD(), StorageLevel.MEMORY_AND_DISK());
            try {
                return mean(table.sparkSession().createDataFrame(kept, table.schema()), rewards, recipe.composer());
            } finally {
                Transfers.unpersist(kept, false);
            }
        });
    }

    private double mean(Dataset<Row> table, TextRewards rewards, Composer composer) {
        StructField output = output(TableColumns.of(table));
        StructField texts = TypedPredictions.texts(TableColumns.of(table), output);
        // Rewards get the table as it was in training, and no role goes to a column of the model's.
        Dataset<Row> given = table.drop(Stream.of("", TableModel.REASON, TableModel.SAMPLE, TableModel.EPISODE)
                        .map(output.name()::concat)
                        .toArray(String[]::new))
                .drop(texts.name());
        TableColumns columns = TableColumns.of(given);
        boolean isTyped = !texts.equals(output);
        String named = label.isEmpty() && isTyped && columns.has(USUAL_LABEL) ? USUAL_LABEL : label;
        RowRewards.Sent sent = RowRewards.of(
                given,
                RowReading.of(texts).ofRewards(given, input, named).orElseThrow(new TableRoles(columns)::noPrompt),
                rewards,
                composer,
                isTyped ? LabelType.of(output.dataType(), "predictionCol") : declared(columns),
                Ending.asked(texts));
        RowRewards.Writer writer = new RowRewards.Writer(tokenizerFiles(table), Ending.opened(texts));
        Dataset<Row> rows = table.select(
                sent.values(),
                TableColumns.column(texts.name()),
                optional(table, output.name() + TableModel.REASON),
                optional(table, output.name() + TableModel.SAMPLE),
                Ending.episodes(table, output.name()));
        Broadcast<RowRewards> scorer = sent.scorer();
        String name = output.name();
        return RewardSum.mean(Transfers.collect(rows.javaRDD()
                .mapPartitions(part -> List.of(RewardSum.of(part, scorer.value(), writer, name))
                        .iterator())));
    }

    private @Nullable LabelType declared(TableColumns columns) {
        return label.isEmpty()
                ? null
                : new LabelColumn(columns.any(label).path(), null)
                        .declared(columns.schema())
                        .orElse(null);
    }

    private Map<String, String> tokenizerFiles(Dataset<Row> table) {
        return tokenizer.isEmpty()
                ? Map.of()
                : TableModel.open(table.sparkSession(), tokenizer)
                        .model()
                        .spec()
                        .files();
    }

    private static Column optional(Dataset<Row> table, String name) {
        return (TableColumns.of(table).isFree(name) ? lit(null) : TableColumns.column(name)).cast("string");
    }

    private StructField output(TableColumns columns) {
        String name =
                prediction.isEmpty() ? TrainedColumns.written(columns).orElse(TrainedColumns.PREDICTION) : prediction;
        Resolved column = columns.find(name)
                .orElseThrow(() -> RunException.input(
                        "Unknown column: %s (the table has %s; evaluate the result of transform, or set predictionCol)",
                        name, String.join(", ", columns.schema().fieldNames())));
        if (!(TypedPredictions.texts(columns, column.field()).dataType() instanceof StringType)
                || !column.below().isEmpty()) {
            throw RunException.input(
                    "Invalid predictionCol: %s (must be a column of texts, but %s is %s; labels need the columns that"
                            + " transform wrote beside them)",
                    name, column.field().name(), column.field().dataType().simpleString());
        }
        return column.field();
    }

    private RewardRecipe read(JavaSparkContext spark) {
        if (reward.isBlank()) {
            throw RunException.input("Missing value: reward (set the evaluator's reward, such as math)");
        }
        RewardRecipe recipe = TextRewards.read(spark, reward);
        recipe.rewards().forEach((name, each) -> {
            if (tokenizer.isEmpty() && !Components.find(each, Length.class).isEmpty()) {
                throw RunException.input(
                        "Missing value: tokenizer (the reward %s counts tokens; name the model)", name);
            }
            if (recipe.composer().linearWeight(name).isEmpty()) {
                throw RunException.input(
                        "Invalid composer: must be weighted-sum, because others may read more than a text");
            }
        });
        return recipe;
    }
}
