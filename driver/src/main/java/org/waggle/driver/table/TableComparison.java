package org.waggle.driver.table;

import static org.apache.spark.sql.functions.col;
import static org.apache.spark.sql.functions.from_json;
import static org.apache.spark.sql.functions.struct;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.spark.api.java.JavaRDD;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.broadcast.Broadcast;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.storage.StorageLevel;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.PromptRecipe;
import org.waggle.common.spi.Composer;
import org.waggle.driver.dataset.reader.JsonColumns;
import org.waggle.driver.dataset.validation.CodeReaders;
import org.waggle.driver.dataset.validation.RequiredColumns;
import org.waggle.driver.spark.Actions;
import org.waggle.driver.spark.SparkSessions;
import org.waggle.driver.spark.Transfers;
import org.waggle.driver.table.TableScorecard.Slicing;
import org.waggle.driver.table.scorecard.Scorecard;

/**
 * Evaluates models on the rows of a table, and compares the later ones with the first. Each model appends its columns
 * to the same rows, so nothing has to be joined. Only the {@link TestRows} are scored.
 *
 * @param reward YAML: one reward or several by name; empty for those of the models' runs
 * @param label the column of labels; empty for the one that the models have learned, if any
 * @param input the prompt column; empty for each model's own
 * @param by the columns whose values are slices
 * @param instruction a system message for the models that Waggle has not trained, or for all if it has trained each;
 *     empty for none
 */
public record TableComparison(String reward, String label, String input, List<String> by, String instruction) {
    private static final String RESULT = "waggle_result";

    /**
     * Generates and scores now, once for each model and row.
     *
     * @throws RunException if there is nothing to score by, a column is missing, no row can be scored, or a reward
     *     fails. Only the last comes after generating
     */
    public EvaluatedTable of(List<Contender> models, Dataset<Row> table) {
        if (models.isEmpty()) {
            throw RunException.input("Missing value: models (name at least one)");
        }
        if (table.isStreaming()) {
            throw RunException.input("Cannot evaluate a stream: it has no end (read its rows as a table)");
        }
        return SparkSessions.within(table.sparkSession(), () -> evaluated(models, table));
    }

    private EvaluatedTable evaluated(List<Contender> models, Dataset<Row> table) {
        TableColumns columns = TableColumns.of(table);
        List<String> names = Contender.names(models, columns);
        List<Slicing> slicings =
                by.stream().map(name -> Slicing.of(columns, name)).distinct().toList();
        Judging judging = Judging.of(this, models, table);
        Composer sum = TextRewards.sum(judging.rewards().declared());
        RowRewards.Sent scorer = RowRewards.of(
                table, judging.reading(), judging.rewards(), sum, judging.label(), asked(models, judging, columns));
        // Planning checks a model's columns and settings, so no model fails after another has generated.
        InferenceHints.sentTo(repeated -> {}, () -> {
            requireWholePrompts(models, judging, table);
            IntStream.range(1, models.size()).forEach(index -> generated(models, index, judging, table));
        });
        List<JavaRDD<Row>> stages = new ArrayList<>();
        UnaryOperator<JavaRDD<Row>> staged = rows -> {
            stages.add(computed(rows));
            return stages.get(stages.size() - 1);
        };
        try {
            TestRows test = testRows(models, names, judging, table).kept(staged);
            Dataset<Row> rows = test.remaining();
            requireScorable(rows, test, scorer);
            for (int index = 0; index < models.size(); index++) {
                Dataset<Row> generated = generated(models, index, judging, rows);
                rows = table.sparkSession().createDataFrame(staged.apply(generated.javaRDD()), generated.schema());
            }
            Dataset<Row> scored = scored(rows, test, models, scorer);
            Scorecard scorecard = new TableScorecard(scored, col(RESULT)).of(names, judging, slicings);
            return new EvaluatedTable(
                    JsonColumns.restored(withStructs(scored, names, judging.label() != null)), scorecard);
        } finally {
            stages.forEach(stage -> Transfers.unpersist(stage, false));
        }
    }

    /** Models are given their prompt's column, which confirms nothing unless the user has named it. */
    private void requireWholePrompts(List<Contender> models, Judging judging, Dataset<Row> table) {
        if (!input.isEmpty() || models.stream().anyMatch(model -> !model.input().isEmpty())) {
            return;
        }
        TableColumns columns = TableColumns.of(table);
        Contender first =
                models.stream().filter(Contender::isTrained).findFirst().orElse(models.get(0));
        TableInputs inputs = TableInputs.of(
                columns,
                judging.predicting(first, models, columns).model(),
                prompts(models, models.indexOf(first), judging, table));
        Predicate<String> isRewards = new CodeReaders(
                RequiredColumns.NONE.with(judging.rewards().declared()).consumers());
        new WholePrompts(new TableInputs(columns, inputs.model(), inputs.roles(), by, false)).require(table, isRewards);
    }

    private TestRows testRows(List<Contender> models, List<String> names, Judging judging, Dataset<Row> table) {
        TestRows rows = TestRows.of(table);
        for (int index = 0; index < models.size(); index++) {
            Contender model = models.get(index);
            String prompts = prompts(models, index, judging, table);
            rows = rows.unseenBy(
                    names.get(index),
                    model.source(),
                    () -> TableInputs.of(
                            TableColumns.of(table),
                            judging.predicting(model, models, TableColumns.of(table))
                                    .model(),
                            prompts));
        }
        return rows.heldOut(judging.roles().values());
    }

    /** Unlike a cached DataFrame, an RDD is released once nothing refers to it. A lost partition is computed again. */
    private static JavaRDD<Row> computed(JavaRDD<Row> rows) {
        JavaRDD<Row> kept = Transfers.persistAny(rows, StorageLevel.MEMORY_AND_DISK());
        Actions.compute(kept);
        return kept;
    }

    private static void requireScorable(Dataset<Row> table, TestRows test, RowRewards.Sent sent) {
        Broadcast<RowRewards> scorer = sent.scorer();
        JavaRDD<String> objections = table.select(sent.values())
                .javaRDD()
                .map(row -> ComparedRows.objection(scorer.value(), row.getStruct(0)));
        if (objections.filter(String::isEmpty).isEmpty()) {
            String why = objections.take(1).stream()
                    .map(objection -> test.reason().isEmpty()
                            ? "no row can be scored; in the first, " + objection
                            : "no row beside the training rows can be scored; in the first, " + objection)
                    .findFirst()
                    .or(() -> test.reason()
                            .map("no row is left without those %s (give rows that no model has trained on)"::formatted))
                    .orElse("it has no rows");
            throw new RunException(FailureKind.INPUT, "Cannot evaluate the table: " + why);
        }
    }

    private Dataset<Row> generated(List<Contender> models, int index, Judging judging, Dataset<Row> rows) {
        Contender contender = models.get(index);
        TableModel model = instructed(contender, models, judging, TableColumns.of(rows));
        return contender.generation().of(model, rows, prompts(models, index, judging, rows), output(index));
    }

    private TableModel instructed(Contender contender, List<Contender> models, Judging judging, TableColumns columns) {
        boolean isInstructed = !contender.isTrained() || models.stream().allMatch(Contender::isTrained);
        return judging.predicting(contender, models, columns).instructed(isInstructed ? instruction : "");
    }

    /** All models are judged on one task, which the first that has a system message states. */
    private List<PromptRecipe> asked(List<Contender> models, Judging judging, TableColumns columns) {
        return models.stream()
                .map(contender -> instructed(contender, models, judging, columns)
                        .model()
                        .spec()
                        .prompts())
                .filter(PromptRecipe::hasSystemMessage)
                .limit(1)
                .toList();
    }

    /** Returns a model's prompt column; empty if it is to infer it. */
    private String prompts(List<Contender> models, int index, Judging judging, Dataset<Row> rows) {
        Contender model = models.get(index);
        // A model that Waggle has not trained is asked as the first trained one is, unless it has another column.
        Contender trained = Stream.concat(Stream.of(model), models.stream())
                .filter(Contender::isTrained)
                .findFirst()
                .orElse(model);
        TrainedTemplate template = new TrainedTemplate(trained.model().model(), rows);
        String own = model.ownInput(TableColumns.of(rows));
        String named = input.isEmpty() ? trained.input() : input;
        if (input.isEmpty() && !own.isEmpty() && !own.equals(named)) {
            return own;
        }
        if (!named.isEmpty()) {
            return template.around(named, true);
        }
        String column = TableRoles.ownPrompt(judging.roles());
        String shared = template.around(column, false);
        // Without a label, the first model infers the column as transform does, which refuses to omit part of a prompt.
        return index > 0 || judging.label() != null || hasOwnInput(models, rows) || !shared.equals(column)
                ? shared
                : "";
    }

    private static boolean hasOwnInput(List<Contender> models, Dataset<Row> rows) {
        return models.stream()
                .anyMatch(model -> !model.ownInput(TableColumns.of(rows)).isEmpty());
    }

    /** A model's own name might be one that gives a column a role in the next model's prompts. */
    private static String output(int index) {
        return "waggle_prediction_" + index;
    }

    private static StructField texts(Dataset<Row> rows, int index) {
        return TypedPredictions.texts(TableColumns.of(rows), rows.schema().apply(output(index)));
    }

    private static Dataset<Row> scored(Dataset<Row> rows, TestRows test, List<Contender> models, RowRewards.Sent sent) {
        List<Column> read = new ArrayList<>(List.of(sent.values()));
        List<RowRewards.Writer> writers = new ArrayList<>();
        for (int index = 0; index < models.size(); index++) {
            StructField texts = texts(rows, index);
            read.add(struct(
                    col(texts.name()), col(output(index) + TableModel.REASON), Ending.episodes(rows, output(index))));
            writers.add(new RowRewards.Writer(
                    models.get(index).model().model().spec().files(), Ending.opened(texts)));
        }
        JavaSparkContext spark =
                JavaSparkContext.fromSparkContext(rows.sparkSession().sparkContext());
        JavaRDD<Row> scored = rows.select(col("*"), struct(read.toArray(Column[]::new)))
                .javaRDD()
                .mapPartitions(new ComparedRows(sent.scorer(), Transfers.broadcast(spark, writers)));
        StructType schema =
                TableColumns.of(rows).with(RESULT, ComparedRows.RESULT).schema();
        return rows.sparkSession().createDataFrame(computed(test.after(scored, schema.size())), schema);
    }

    private static Dataset<Row> withStructs(Dataset<Row> scored, List<String> names, boolean hasLabel) {
        Column replies = from_json(
                        col(RESULT).getField(ComparedRows.SCORED),
                        StructType.fromDDL("replies array<struct<correct: boolean, scores: map<string, double>>>"))
                .getField("replies");
        List<Column> columns = new ArrayList<>(List.of(col("*")));
        List<String> written = new ArrayList<>(List.of(RESULT));
        for (int index = 0; index < names.size(); index++) {
            String output = output(index);
            List<Column> fields = new ArrayList<>(List.of(
                    col(output).as("prediction"),
                    col(output + TableModel.REASON).as("reason"),
                    col(texts(scored, index).name()).as("text")));
            if (!TableColumns.of(scored).isFree(output + TableModel.EPISODE)) {
                fields.add(col(output + TableModel.EPISODE).as("episode"));
            }
            if (hasLabel) {
                fields.add(replies.getItem(index).getField("correct").as("correct"));
            }
            fields.add(replies.getItem(index).getField("scores").as("scores"));
            fields.add(col(RESULT).getField(ComparedRows.UNSCORED).as(ComparedRows.UNSCORED));
            columns.add(struct(fields.toArray(Column[]::new)).as(names.get(index)));
            Stream.of("", TableModel.REASON, TypedPredictions.TEXT, TableModel.EPISODE)
                    .forEach(suffix -> written.add(output + suffix));
        }
        return scored.select(columns.toArray(Column[]::new)).drop(written.toArray(String[]::new));
    }
}
