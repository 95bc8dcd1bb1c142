package org.waggle.driver.train.replay;

import static org.apache.spark.sql.functions.array_min;
import static org.apache.spark.sql.functions.col;
import static org.apache.spark.sql.functions.concat;
import static org.apache.spark.sql.functions.lit;
import static org.apache.spark.sql.functions.max;
import static org.apache.spark.sql.functions.max_by;
import static org.apache.spark.sql.functions.row_number;
import static org.apache.spark.sql.functions.size;
import static org.apache.spark.sql.functions.struct;

import java.io.Serializable;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.apache.hadoop.fs.Path;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.expressions.Window;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.LiteralPaths;
import org.waggle.common.storage.Storage;
import org.waggle.driver.spark.HadoopSettings;
import org.waggle.driver.spark.files.CountedParquet;
import org.waggle.driver.train.store.RolloutTable;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.model.policy.TokenizerCache;
import org.waggle.executor.text.tokenizer.Tokenizer;

/**
 * Recorded completions for a phase to replay, with their original tokens, log-probabilities and rewards. They are
 * stored like the rollouts table, with an added group index.
 *
 * @param folder the folder of their Parquet files
 * @param groups number of groups, at least 1
 * @param temperature the sampling temperature shared by all completions; 1 for greedy decoding
 */
public record RecordedSamples(String folder, long groups, double temperature) implements Serializable {
    static final String PLACE = "place";

    private static final String RUN = "run";
    private static final String GROUP = "group_id";
    private static final String SAMPLE = "sample";
    private static final String TOKENS = "completion_tokens";
    private static final String TEXT = "completion";
    private static final String TEMPERATURE = "temperature";

    /** Returns an error message if the rows lack columns of the rollouts table, and otherwise an empty string. */
    public static String findError(Dataset<Row> rows) {
        List<String> given = Arrays.asList(rows.columns());
        List<String> missing = Stream.concat(RolloutTable.columns().stream(), Stream.of("step"))
                .filter(column -> !given.contains(column))
                .toList();
        return missing.isEmpty()
                ? ""
                : "Cannot train on recorded completions: the query returns no %s (use SELECT *)"
                        .formatted(String.join(", ", missing));
    }

    /**
     * Saves a query's completions once, and opens the saved copy.
     *
     * @param rows the query's result
     * @param folder where to save them; an existing complete copy is reused
     * @param model the model to train on them
     * @throws RunException if there are none, or the model cannot train on them
     */
    public static RecordedSamples of(Dataset<Row> rows, Path folder, ModelSpec model) {
        if (!findError(rows).isEmpty()) {
            throw RunException.input("%s", findError(rows));
        }
        SparkSession spark = rows.sparkSession();
        Storage storage = HadoopSettings.storage(spark);
        CountedParquet stored = new CountedParquet(storage, folder);
        if (storage.exists(new Path(folder, "_SUCCESS"))) {
            stored.requireIntact();
        } else {
            storage.delete(folder);
            stored.write(numbered(rows.where("NOT isnan(reward)")));
        }
        Dataset<Row> kept = spark.read().parquet(LiteralPaths.glob(folder));
        if (kept.isEmpty()) {
            throw RunException.input("Cannot train on recorded completions: the query returns no row with a reward");
        }
        requireFits(kept, model);
        long groups = kept.agg(max(PLACE)).head().getLong(0) + 1;
        return new RecordedSamples(folder.toString(), groups, temperature(kept));
    }

    /** Numbers the groups from 0 in order of run and group id, and renumbers each group's samples from 0. */
    private static Dataset<Row> numbered(Dataset<Row> rows) {
        Dataset<Row> places = rows.select(RUN, GROUP)
                .distinct()
                .withColumn(
                        PLACE,
                        row_number()
                                // One partition is enough, as it holds only group ids.
                                .over(Window.orderBy(RUN, GROUP))
                                .cast("bigint")
                                .minus(lit(1)));
        return rows.join(places, new String[] {RUN, GROUP})
                .withColumn(
                        SAMPLE,
                        row_number()
                                .over(Window.partitionBy(PLACE).orderBy(SAMPLE, TEXT))
                                .minus(lit(1)))
                .sort(PLACE, SAMPLE);
    }

    private static double temperature(Dataset<Row> kept) {
        List<Double> all = kept.select(TEMPERATURE).distinct().sort(TEMPERATURE).collectAsList().stream()
                .map(row -> row.getDouble(0))
                .toList();
        if (all.size() > 1) {
            throw RunException.input(
                    "Cannot train on recorded completions: they were sampled at temperatures %s (must all be"
                            + " equal: add WHERE temperature = %s)",
                    all, all.get(all.size() - 1));
        }
        return all.get(0) == 0 ? 1 : all.get(0);
    }

    /** Checks that the sequences come from the model's tokenizer and fit its context length. */
    private static void requireFits(Dataset<Row> kept, ModelSpec model) {
        if (!kept.where(array_min(concat(col("prompt_tokens"), col(TOKENS))).lt(0))
                .isEmpty()) {
            throw RunException.input("Cannot train on recorded completions: some prompts have images (add WHERE"
                    + " array_min(prompt_tokens) >= 0, or train on the text with sft)");
        }
        int positions = model.text().maxPositions();
        long longer = kept.where(
                        size(col("prompt_tokens")).plus(size(col(TOKENS))).gt(positions))
                .count();
        if (longer > 0) {
            throw RunException.input(
                    "Cannot train on recorded completions: %d exceed the context length (%d tokens) of model"
                            + " %s (add WHERE size(prompt_tokens) + size(completion_tokens) <= %d)",
                    longer, positions, model.name(), positions);
        }
        // Check each run's longest completion: two tokenizers may decode a short one identically.
        kept.groupBy(RUN)
                .agg(max_by(struct(TEXT, TOKENS), size(col(TOKENS))))
                .collectAsList()
                .forEach(row -> requireTokenizer(row.getString(0), row.getStruct(1), model));
    }

    private static void requireTokenizer(String run, Row longest, ModelSpec model) {
        int[] tokens = RecordedRow.integers(longest, TOKENS);
        boolean isKnown = Arrays.stream(tokens)
                .allMatch(token -> token >= 0 && token < model.text().vocabulary());
        String text = longest.getString(0);
        Tokenizer tokenizer = TokenizerCache.prompts(model).tokenizer();
        if (!isKnown
                || Stream.of(tokenizer.decode(tokens), tokenizer.decodeTagged(tokens))
                        .noneMatch(decoded -> decoded.startsWith(text))) {
            throw RunException.input(
                    "Cannot train on recorded completions: run %s used a different tokenizer than model %s"
                            + " (use the same tokenizer, or train on the text with sft)",
                    run, model.name());
        }
    }
}
