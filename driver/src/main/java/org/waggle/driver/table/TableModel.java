package org.waggle.driver.table;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.hadoop.fs.Path;
import org.apache.spark.SparkContext;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.api.java.function.MapPartitionsFunction;
import org.apache.spark.broadcast.Broadcast;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Encoders;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.functions;
import org.apache.spark.sql.internal.SQLConf;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.StructType;
import org.waggle.common.data.Precision;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.data.Seed;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.PromptRecipe;
import org.waggle.common.storage.Storage;
import org.waggle.driver.dataset.format.InferenceRows;
import org.waggle.driver.dataset.source.TypedRow;
import org.waggle.driver.dataset.validation.Needs;
import org.waggle.driver.run.EnvironmentSpec;
import org.waggle.driver.run.LazySpark;
import org.waggle.driver.run.RunSurroundings;
import org.waggle.driver.run.SamplerSpec;
import org.waggle.driver.spark.HubShipping;
import org.waggle.driver.spark.Message;
import org.waggle.driver.spark.Versions;
import org.waggle.driver.table.TableColumns.Resolved;
import org.waggle.executor.inference.EpisodeRunner;
import org.waggle.executor.inference.InferenceModel;
import org.waggle.executor.inference.ModelLoader;
import org.waggle.executor.model.ModelChoice;
import org.waggle.executor.model.ModelExport;
import org.waggle.executor.model.SavedSettings;
import org.waggle.executor.reward.judge.LoadedModel;
import org.waggle.executor.score.SamplerRunner;
import org.waggle.executor.task.RolloutTurns;
import org.waggle.executor.task.RowTask;

/**
 * Batch inference on DataFrames, with prompts built as in the model's training. On CPUs, a result depends only on the
 * row's prompt, the model and the seed, not on retries or partitions. On a GPU, rounding also depends on the batch.
 *
 * @param key names the model on executors, where it stays open from one table to the next
 * @param model what executors open
 */
public record TableModel(String key, InferenceModel model) {
    /** Suffix of the column that explains why a row has no result. */
    public static final String REASON = "_reason";

    /** Suffix of the column with the transcript of a row's episode. */
    public static final String EPISODE = "_episode";

    private static final Set<String> COMPLETIONS = Set.of(RowTask.COMPLETION, RowTask.CHOSEN, RowTask.REJECTED);

    /**
     * Reads a model without its weights. One that records no precision runs in bfloat16.
     *
     * @param source a run, whose newest checkpoint is used, or a model's folder; executors must be able to read it
     * @throws RunException if there is none
     */
    public static TableModel open(SparkSession spark, String source) {
        Versions.requireSupported();
        ModelLoader loader =
                new ModelLoader(new Storage(spark.sparkContext().hadoopConfiguration()), Precision.BFLOAT16);
        return new TableModel(UUID.randomUUID().toString(), loader.read(source, ModelChoice.NEWEST));
    }

    /** Returns the model's context length in tokens. */
    public int contextLength() {
        return model.spec().shape().maxPositions();
    }

    /** Returns the default limit on all turns and observations of an episode together. */
    public int episodeTokens() {
        return EpisodeRunner.defaultMaxTokens(model.spec());
    }

    /** Validates the columns of {@link #answered} under the active session, and returns the schema of its result. */
    public static StructType answeredSchema(StructType schema, String input, String output) {
        TableColumns columns = new TableColumns(schema, SQLConf.get());
        columns.input(input);
        return columns.withOutput(output, DataTypes.StringType);
    }

    /** Validates the columns of {@link #played} under the active session, and returns the schema of its result. */
    public static StructType playedSchema(StructType schema, String input, String output) {
        TableColumns columns = new TableColumns(schema, SQLConf.get());
        columns.input(input);
        return columns.withEpisode(output, transcript());
    }

    /** Validates the columns of {@link #scored} under the active session, and returns the schema of its result. */
    public static StructType scoredSchema(StructType schema, String input, String reply, String output) {
        TableColumns columns = new TableColumns(schema, SQLConf.get());
        columns.input(input);
        columns.input(reply);
        return columns.withOutput(output, DataTypes.DoubleType);
    }

    /**
     * Appends a completion to each row, or the reason why it has none.
     *
     * @param input column of texts or conversations
     * @throws RunException if it is missing or of another type, or the output's name is taken
     */
    public Dataset<Row> answered(
            Dataset<Row> table, String input, String output, SamplingSettings settings, long seed) {
        TableColumns columns = TableColumns.of(table);
        Resolved prompt = columns.input(input);
        return mapped(
                table,
                inputs(columns, List.of(prompt)),
                columns.withOutput(output, DataTypes.StringType),
                new Answers(prompts(prompt, parts(columns)), settings, seed));
    }

    /**
     * Runs an episode for each row. Appends its last turn or the reason why it has no answer, and its transcript.
     *
     * @param settings {@code max-tokens} bounds an episode's turns and observations together
     * @param environment as {@link EnvironmentSpec#read} takes it
     * @throws RunException as {@link #answered} does, for an invalid environment, or if the model has no chat template
     */
    public Dataset<Row> played(
            Dataset<Row> table, String input, String output, SamplingSettings settings, long seed, String environment) {
        EpisodeRunner runner = runner(table.sparkSession().sparkContext(), environment);
        runner.validate(model.spec(), settings);
        Inputs inputs = withProblems(
                table,
                input,
                settings,
                seed,
                Needs.NONE.with(runner.environment().component()));
        return mapped(
                        table,
                        inputs.columns(),
                        TableColumns.of(table).withEpisode(output, DataTypes.StringType),
                        new EpisodeAnswers(inputs.requests(), runner))
                .withColumn(output + EPISODE, functions.from_json(column(output + EPISODE), transcript()));
    }

    /**
     * As {@link #answered}, with a sampler. Its rewards receive the row's columns, as in training.
     *
     * @param settings fill in those of the sampler
     * @throws RunException as {@link #answered} and {@link SamplerSpec#read} do
     */
    public Dataset<Row> searched(
            Dataset<Row> table, String input, String output, SamplingSettings settings, long seed, SamplerSpec spec) {
        JavaSparkContext spark =
                JavaSparkContext.fromSparkContext(table.sparkSession().sparkContext());
        Storage storage = new Storage(spark.hadoopConfiguration());
        SamplerRunner runner =
                spec.read(new RunSurroundings(storage, spark.getConf()), model.spec(), settings, 1, new Seed(seed));
        LoadedModel.of(runner.channels()).forEach(loaded -> HubShipping.ship(spark, loaded.validated(storage)));
        Inputs inputs =
                withProblems(table, input, runner.sampler().settings(), seed, Needs.NONE.with(runner.channels()));
        return mapped(
                table,
                inputs.columns(),
                TableColumns.of(table).withOutput(output, DataTypes.StringType),
                new SearchedAnswers(inputs.requests(), runner.withCode()));
    }

    private record Inputs(List<Column> columns, WholeRows requests) {}

    /** Returns the inputs of work that reads a row's answer and other values besides its prompt. */
    private Inputs withProblems(Dataset<Row> table, String input, SamplingSettings settings, long seed, Needs needs) {
        TableColumns columns = TableColumns.of(table);
        Resolved prompt = columns.input(input);
        Map<String, Resolved> parts = parts(columns);
        problemColumns().forEach((role, name) -> columns.find(name).ifPresent(part -> parts.put(role, part)));
        List<Column> read = inputs(
                columns,
                Stream.concat(Stream.of(prompt), parts.values().stream()).toList());
        WholeRows requests = new WholeRows(
                new Answers(prompts(prompt, parts), settings, seed), needs, TypedRow.schema(table.schema()));
        if (requests.areNeeded()) {
            read.add(TypedRow.column(table.schema()));
        }
        return new Inputs(read, requests);
    }

    private static EpisodeRunner runner(SparkContext context, String spec) {
        RunSurroundings around = new RunSurroundings(new Storage(context.hadoopConfiguration()), context.getConf());
        // Never closed: the session is the caller's, and the rows are computed later.
        LazySpark spark = new LazySpark(() -> JavaSparkContext.fromSparkContext(context), line -> {});
        try {
            return EnvironmentSpec.read(around, "environment", spec, List.of()).runner(spark);
        } finally {
            spark.deleteOnExit();
        }
    }

    private static DataType transcript() {
        return DataType.fromDDL(RolloutTurns.TRAJECTORY);
    }

    /** The columns that an environment or a reward finds in a problem's answer and extra values, by role. */
    private Map<String, String> problemColumns() {
        Map<String, String> roles = new TreeMap<>(model.columns());
        roles.keySet().removeIf(role -> !RowTask.reachesRewards(role) || COMPLETIONS.contains(role));
        roles.putIfAbsent(RowTask.ANSWER, RowTask.ANSWER);
        return roles;
    }

    /**
     * Appends the log-probability of each row's completion with its end, at temperature 1, or the reason why it has
     * none.
     *
     * @param input column of texts or conversations
     * @param reply column of completions, as texts or messages
     * @throws RunException if one is missing or of another type, or the output's name is taken
     */
    public Dataset<Row> scored(Dataset<Row> table, String input, String reply, String output) {
        TableColumns columns = TableColumns.of(table);
        Resolved prompt = columns.input(input);
        Resolved completion = columns.input(reply);
        return mapped(
                table,
                inputs(columns, List.of(prompt, completion)),
                columns.withOutput(output, DataTypes.DoubleType),
                new ReplyScores(prompts(prompt, parts(columns)), completion.path()));
    }

    /** Writes the model and its inference settings into a new folder, in float32, with an adapter merged. */
    public void save(Path folder) {
        Storage storage = new Storage(SparkSession.active().sparkContext().hadoopConfiguration());
        ModelExport export = new ModelExport(storage, folder);
        export.check();
        export.write(model.model());
        SavedSettings settings = new SavedSettings(storage, folder);
        settings.save(model.precision());
        settings.saveColumns(model.columns());
    }

    private InferenceRows prompts(Resolved prompt, Map<String, Resolved> parts) {
        Map<String, String> paths = new TreeMap<>();
        parts.forEach((role, part) -> paths.put(role, part.path()));
        paths.values().remove(prompt.path());
        return new InferenceRows(prompt.path(), paths, hasTemplate());
    }

    /** The columns of the table that add to the prompt, by role. */
    private Map<String, Resolved> parts(TableColumns columns) {
        Map<String, String> wanted = new TreeMap<>(hasTemplate() ? InferenceRows.STANDARD_PARTS : Map.of());
        wanted.putAll(InferenceRows.promptParts(model.columns()));
        Map<String, Resolved> parts = new TreeMap<>();
        wanted.forEach((role, name) -> columns.find(name).ifPresent(part -> parts.put(role, part)));
        return parts;
    }

    private boolean hasTemplate() {
        return model.spec().prompts() instanceof PromptRecipe.Chat;
    }

    /** The columns that hold these values and the parts of the prompt. */
    private List<Column> inputs(TableColumns columns, List<Resolved> values) {
        return Stream.concat(values.stream(), parts(columns).values().stream())
                .map(value -> value.field().name())
                .distinct()
                .map(TableModel::column)
                .collect(Collectors.toCollection(ArrayList::new));
    }

    private static Column column(String name) {
        return functions.col("`" + name.replace("`", "``") + "`");
    }

    private Dataset<Row> mapped(Dataset<Row> table, List<Column> inputs, StructType result, RowsWithColumns.Work work) {
        model.requireLanguageModel();
        HubShipping.ship(JavaSparkContext.fromSparkContext(table.sparkSession().sparkContext()), model.model());
        Column[] read = inputs.toArray(Column[]::new);
        Broadcast<Message<InferenceModel>> sent = JavaSparkContext.fromSparkContext(
                        table.sparkSession().sparkContext())
                .broadcast(new Message<>(model));
        String name = key;
        int width = result.size();
        return table.withColumn(name, functions.to_json(functions.struct(read)))
                .mapPartitions(
                        (MapPartitionsFunction<Row, Row>)
                                rows -> new RowsWithColumns(rows, sent.value().value(), name, work, width),
                        Encoders.row(result));
    }
}
