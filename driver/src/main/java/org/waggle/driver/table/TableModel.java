package org.waggle.driver.table;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.Path;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.api.java.function.MapPartitionsFunction;
import org.apache.spark.broadcast.Broadcast;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Encoders;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.functions;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.StructType;
import org.waggle.common.data.Precision;
import org.waggle.common.data.Problem;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.data.Seed;
import org.waggle.common.failure.Check;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.PromptRecipe;
import org.waggle.common.recipe.Quantization;
import org.waggle.common.recipe.resolve.CompletionLimits;
import org.waggle.common.spi.Sampler;
import org.waggle.common.storage.Storage;
import org.waggle.driver.dataset.format.InferenceRows;
import org.waggle.driver.dataset.scan.InferenceProgress;
import org.waggle.driver.dataset.source.Source;
import org.waggle.driver.dataset.unread.ColumnName;
import org.waggle.driver.dataset.validation.CodeReaders;
import org.waggle.driver.dataset.validation.Consumers;
import org.waggle.driver.dataset.validation.RequiredColumns;
import org.waggle.driver.run.resolve.RunResolutionContext;
import org.waggle.driver.run.resolve.SamplerSpec;
import org.waggle.driver.run.resolve.UnfinishedRun;
import org.waggle.driver.spark.HadoopSettings;
import org.waggle.driver.spark.SessionTag;
import org.waggle.driver.spark.SparkSessions;
import org.waggle.driver.spark.Transfers;
import org.waggle.driver.spark.Versions;
import org.waggle.driver.spark.files.ClusterResources;
import org.waggle.driver.table.RowsWithColumns.Layout;
import org.waggle.executor.model.ModelChoice;
import org.waggle.executor.model.export.ModelExport;
import org.waggle.executor.model.policy.ReasoningHabit;
import org.waggle.executor.model.policy.SlotPlanner;
import org.waggle.executor.model.policy.TokenizerCache;
import org.waggle.executor.model.storage.SnapshotPaths;
import org.waggle.executor.model.storage.StoredWeights;
import org.waggle.executor.prompt.ForcedText;
import org.waggle.executor.rollout.LimitKind;
import org.waggle.executor.rollout.inference.EpisodeRunner;
import org.waggle.executor.rollout.inference.InferenceModel;
import org.waggle.executor.rollout.inference.ModelLoader;
import org.waggle.executor.score.SamplerRunner;

/**
 * Batch inference on DataFrames, with columns inferred and prompts built as in training. On CPUs, a result depends only
 * on its row, the model and the seed, not on retries or partitions. On a GPU, rounding also depends on the batch.
 *
 * <p>Every {@code input} names a column of texts or conversations, or is empty to infer it.
 *
 * @param key the model's cache key on executors, where it stays loaded between tables
 * @param model the model that executors load
 * @param writtenMillis the last modification time of its files in epoch milliseconds; 0 if unknown
 * @param slots sequences that a task decodes at once, or {@link SlotPlanner#AUTO}
 */
public record TableModel(String key, InferenceModel model, long writtenMillis, int slots) {
    /** Suffix of the column that explains why a row has no result. */
    public static final String REASON = "_reason";

    /** Suffix of the column with the transcript of a row's episode. */
    public static final String EPISODE = "_episode";

    /** Suffix of the column with the index of a row's sample, from 0. */
    public static final String SAMPLE = "_sample";

    /** A placeholder prompt for validating a sampler before any row is read. */
    private static final Problem ANY_PROMPT = new Problem("", "\n", "", Map.of());

    /**
     * Reads a model without its weights, in the precision that {@code waggle generate} would use.
     *
     * @param source a finished run, or a model's folder; executors must be able to read it
     * @throws RunException if the source holds no model
     */
    public static TableModel open(SparkSession spark, String source) {
        Versions.requireSupported();
        Storage storage = HadoopSettings.storage(spark);
        UnfinishedRun.refuse(storage, source);
        InferenceModel model = new ModelLoader(storage).read(source, ModelChoice.NEWEST);
        model.model().hints().forEach(InferenceHints::print);
        return new TableModel(UUID.randomUUID().toString(), model, writtenMillis(storage, model), SlotPlanner.AUTO);
    }

    /** Returns whether the model's files have been replaced or deleted since it was opened. */
    public boolean isOutdated(SparkSession spark) {
        return writtenMillis(HadoopSettings.storage(spark), model) != writtenMillis;
    }

    private static long writtenMillis(Storage storage, InferenceModel model) {
        List<FileStatus> files = model.model().weights() instanceof StoredWeights stored
                        && !SnapshotPaths.isEvictable(new Path(stored.file()))
                ? storage.list(new Path(stored.file()).getParent())
                : List.of();
        return files.stream()
                .filter(FileStatus::isFile)
                .mapToLong(FileStatus::getModificationTime)
                .max()
                .orElse(0);
    }

    /**
     * Returns the model in another precision.
     *
     * @param precision float32 or bfloat16; empty to keep the current precision
     */
    public TableModel in(String precision) {
        Precision chosen = precision.isEmpty()
                ? model.precision()
                : Stream.of(Precision.values())
                        .filter(each -> each.name().equalsIgnoreCase(precision))
                        .findFirst()
                        .orElseThrow(() ->
                                RunException.input("Invalid precision: %s (must be float32 or bfloat16)", precision));
        return chosen == model.precision()
                ? this
                : new TableModel(key + "-" + chosen, model.in(chosen), writtenMillis, slots);
    }

    /** Returns the model with another quantization: nf4, fp4, none, or auto to keep the model's own. */
    public TableModel quantized(String quantization) {
        InferenceModel other = model.in(Quantization.parse(quantization));
        Quantization chosen = other.spec().quantization();
        return chosen == model.spec().quantization()
                ? this
                : new TableModel(key + "-" + chosen, other, writtenMillis, slots);
    }

    /** Returns the model with the sequences that a task decodes at once; 0 chooses them automatically. */
    public TableModel withSlots(int count) {
        return new TableModel(key, model, writtenMillis, SlotPlanner.validated("slots", count));
    }

    /** Returns the model with another system message; empty keeps its own. */
    public TableModel instructed(String instruction) {
        if (!instruction.isEmpty() && model.spec().prompts() instanceof PromptRecipe.Plain) {
            throw RunException.input(
                    "Invalid instruction: the model takes plain prompts, without a system message (put the instruction"
                            + " into a template as the input, such as \"Classify: {text}\")");
        }
        return instruction.isEmpty()
                ? this
                : new TableModel(
                        key + "-" + UUID.nameUUIDFromBytes(instruction.getBytes(UTF_8)),
                        model.chat(instruction, Map.of()),
                        writtenMillis,
                        slots);
    }

    /** Returns the model's context length in tokens. */
    public int contextLength() {
        return model.spec().text().maxPositions();
    }

    /** Returns the default {@code max-tokens} of an episode. */
    public int episodeTokens() {
        return EpisodeRunner.defaultMaxTokens(model.spec());
    }

    /** Returns the usual limit on a completion, which leaves room for a prompt in a short context. */
    public int usualTokens() {
        return CompletionLimits.USUAL_TOKENS < contextLength() ? CompletionLimits.USUAL_TOKENS : contextLength() / 2;
    }

    /** Returns the default limit on a completion, which is above the usual one if the model reasons. */
    public int replyTokens() {
        return ReasoningHabit.defaultTokens(model.spec(), usualTokens());
    }

    /**
     * Appends a completion to each row, or the reason why it has none. A row is repeated for each sample. A model that
     * has learned labels appends {@link TypedPredictions}.
     *
     * @throws RunException if a column is missing or of another type, the output's name is taken, or the settings do
     *     not fit the model
     */
    public Dataset<Row> answered(
            Dataset<Row> table, String input, String output, SamplingSettings settings, RowSampling draws) {
        TableColumns columns = TableColumns.of(table);
        TableInputs inputs =
                TableInputs.of(columns, model, input).inTemplate(table).ofPrompts();
        EpisodeRunner.requireRoomForPrompt(model.spec(), settings);
        requireVariety(settings, draws);
        InferenceHints.printIgnored(model.spec(), settings);
        Requests requests = requests(table, inputs, draws, RequiredColumns.NONE, isRandom(settings));
        TableColumns result = columns.withOutput(output, DataTypes.StringType);
        Dataset<Row> rows = sampled(
                table, inputs, requests, result.withSamples(output, draws), new RowCompletions(requests, settings));
        return finished(rows, output, inputs);
    }

    /**
     * Runs an episode for each row. Appends its last turn or the reason why it has no answer, and its transcript.
     *
     * @param settings {@code max-tokens} bounds an episode's turns together
     * @param environment a run folder, a YAML file or inline YAML
     * @throws RunException as {@link #answered} does, for an invalid environment, or if the model has no chat template
     */
    public Dataset<Row> played(
            Dataset<Row> table,
            String input,
            String output,
            SamplingSettings settings,
            RowSampling draws,
            String environment) {
        EpisodeRunner runner = SparkSessions.within(
                table.sparkSession(),
                () -> RowEpisodes.runner(context(table).sc(), environment, settings, draws.limit()));
        runner.validate(model.spec(), settings);
        requireVariety(settings, draws);
        InferenceHints.printIgnored(model.spec(), settings);
        TableColumns columns = TableColumns.of(table);
        TableInputs inputs = TableInputs.of(columns, model, input).inTemplate(table);
        RequiredColumns required =
                RequiredColumns.NONE.with(runner.environment().component());
        Requests requests = requests(table, inputs, draws, required, isRandom(settings));
        StructType result = columns.withOutput(output, DataTypes.StringType)
                .with(output + EPISODE, DataTypes.StringType)
                .withSamples(output, draws);
        Dataset<Row> rows = sampled(table, inputs, requests, result, new RowEpisodes(requests, settings, runner))
                .withColumn(
                        output + EPISODE,
                        functions.from_json(TableColumns.column(output + EPISODE), ResultSchemas.transcript()));
        return finished(rows, output, inputs);
    }

    /**
     * As {@link #answered}, with a sampler. Its rewards receive the row's columns, as in training.
     *
     * @param settings defaults for the sampler's settings
     * @throws RunException as {@link #answered} and {@link SamplerSpec#read} do
     */
    public Dataset<Row> searched(
            Dataset<Row> table,
            String input,
            String output,
            SamplingSettings settings,
            RowSampling draws,
            SamplerSpec spec) {
        JavaSparkContext spark = context(table);
        Storage storage = HadoopSettings.storage(table.sparkSession());
        TableColumns columns = TableColumns.of(table);
        TableInputs all = TableInputs.of(columns, model, input).inTemplate(table);
        RunResolutionContext context = new RunResolutionContext(storage, spark.getConf());
        SamplerRunner runner = spec.read(context, model.spec(), settings, draws.samples(), new Seed(draws.seed()));
        Sampler sampler = runner.sampler().fittedTo(new ForcedText(TokenizerCache.prompts(model.spec())), ANY_PROMPT);
        EpisodeRunner.requireRoomForPrompt(model.spec(), sampler.settings());
        InferenceHints.printIgnored(model.spec(), sampler.settings());
        SamplerRunner prepared = runner.with(
                SparkSessions.within(table.sparkSession(), () -> new ClusterResources(spark).prepare(runner.parts())));
        RequiredColumns required = RequiredColumns.NONE.with(runner.channels());
        new TableRoles(columns).requireAnswer(all.roles(), required);
        TableInputs inputs = runner.channels().isEmpty() ? all.ofPrompts() : all;
        // The longest label is already the least that a completion needs.
        RowSampling own =
                draws.with(spec.hasLabels(storage) ? LimitKind.STATED : spec.limitKind(storage, draws.limit()));
        Requests requests =
                requests(table, inputs, own, required, !sampler.ignoresSeed() && isRandom(sampler.settings()));
        StructType result = columns.withOutput(output, DataTypes.StringType).withSamples(output, draws);
        Dataset<Row> rows = sampled(table, inputs, requests, result, new RowSearch(requests, prepared.withCode()));
        return finished(rows, output, inputs);
    }

    private Dataset<Row> finished(Dataset<Row> rows, String output, TableInputs inputs) {
        Dataset<Row> texts =
                RowReading.of(model).notedIn(Ending.withFormat(rows, output, model.spec()), output, inputs);
        return TypedPredictions.of(model).map(typed -> typed.in(texts, output)).orElse(texts);
    }

    private static void requireVariety(SamplingSettings settings, RowSampling draws) {
        Check.that(
                draws.samples() == 1 || settings.temperature() > 0,
                "temperature",
                settings.temperature(),
                "must be > 0, or all n samples are the same");
    }

    private static boolean isRandom(SamplingSettings settings) {
        return settings.temperature() > 0 && settings.topK() != 1;
    }

    private static Requests requests(
            Dataset<Row> table, TableInputs inputs, RowSampling draws, RequiredColumns required, boolean isRandom) {
        String seeds = draws.seedColumn().isEmpty()
                ? ""
                : inputs.table().any(draws.seedColumn()).path();
        return new Requests(
                inputs.rows(required),
                draws.seededBy(seeds),
                required,
                isRandom ? RepeatedSeeds.on(table.sparkSession().sparkContext()) : null);
    }

    private Dataset<Row> sampled(
            Dataset<Row> table, TableInputs inputs, Requests requests, StructType result, RowsWithColumns.Work work) {
        Consumers consumers = requests.required().consumers();
        TableInputs read = inputs.with(requests.draws().seedColumn());
        new WholePrompts(read).require(table, new CodeReaders(consumers));
        return mapped(table, read, consumers.selection(), requests.draws(), result, work);
    }

    /**
     * Returns the column that is scored by default: the one that {@code transform} wrote, or else the one that SFT
     * would train on.
     *
     * @throws RunException if there is none, or another {@code answer} competes with it
     */
    public String reply(Dataset<Row> table, String input) {
        return CompletionColumn.usual(TableInputs.forScoring(TableColumns.of(table), model, input));
    }

    /**
     * Appends the log-probability at temperature 1 of each row's completion, including its end token, or the reason why
     * it has none. A reward model appends its score instead.
     *
     * @param reply column of completions, as texts or messages; name the conversation column to score its final turns
     * @throws RunException if a column is missing or of another type, or the output's name is taken
     */
    public Dataset<Row> scored(Dataset<Row> table, String input, String reply, String output) {
        TableColumns columns = TableColumns.of(table);
        CompletionColumn column = CompletionColumn.of(columns, model, input, reply);
        TableInputs inputs = column.inputs().inTemplate(table);
        InferenceRows rows = inputs.rows(RequiredColumns.NONE);
        // Other texts are usually further completions to score.
        new WholePrompts(inputs).require(table, name -> !ColumnName.of(name).isPromptPart());
        return mapped(
                table,
                inputs,
                Source.Selection.WITH_ROLE,
                RowSampling.one(0),
                columns.withOutput(output, DataTypes.DoubleType).schema(),
                model.spec().isClassifier()
                        ? new CompletionRewards(rows, column.path())
                        : new CompletionLogProbs(rows, column.path(), column.isDocument()));
    }

    /** Writes the model and its inference settings, also where other programs look for them. */
    public void save(ModelExport export) {
        model.export(export, model.settingsFiles()).hints().forEach(InferenceHints::print);
    }

    /** As {@link #save}, but leaves the model's standard files as they were in training, as TRL does. */
    public void saveAsTrained(ModelExport export) {
        model.write(export, model.settingsFiles());
    }

    private static JavaSparkContext context(Dataset<Row> table) {
        return JavaSparkContext.fromSparkContext(table.sparkSession().sparkContext());
    }

    private Dataset<Row> mapped(
            Dataset<Row> table,
            TableInputs inputs,
            Source.Selection selection,
            RowSampling draws,
            StructType result,
            RowsWithColumns.Work work) {
        TableInputs.Encoded encoded = inputs.encoded(table, selection);
        // A damaged tokenizer or chat template is found now, not in a task.
        TokenizerCache.prompts(model.spec());
        Broadcast<InferenceModel> sent = SparkSessions.within(table.sparkSession(), () -> {
            new ClusterResources(context(table)).prepareWeights(model.model());
            return Transfers.broadcast(context(table), model);
        });
        String name = key;
        int setting = slots;
        Layout layout = new Layout(
                encoded.decoder(), draws, work instanceof RowEpisodes, InferenceProgress.counter(context(table)));
        SessionTag session = SessionTag.of(table.sparkSession());
        MapPartitionsFunction<Row, Row> append = rows -> {
            session.applyToTask();
            return new RowsWithColumns(rows, sent.value(), name, work, layout, setting);
        };
        return inputs.passedOn(encoded.rows().mapPartitions(append, Encoders.row(result)), result);
    }
}
