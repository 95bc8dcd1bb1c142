package org.waggle.ml;

import java.util.List;
import java.util.Optional;
import org.apache.hadoop.fs.Path;
import org.apache.spark.ml.param.Param;
import org.apache.spark.ml.param.ParamMap;
import org.apache.spark.ml.util.DefaultParamsWritable;
import org.apache.spark.ml.util.Identifiable$;
import org.apache.spark.ml.util.MLReader;
import org.apache.spark.ml.util.MLWriter;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.types.StructType;
import org.jspecify.annotations.Nullable;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.resolve.CompletionLimits;
import org.waggle.common.storage.Storage;
import org.waggle.common.warning.RunWarning;
import org.waggle.driver.run.resolve.SamplerSpec;
import org.waggle.driver.spark.HadoopSettings;
import org.waggle.driver.table.ModelWarnings;
import org.waggle.driver.table.ResultSchemas;
import org.waggle.driver.table.RowSampling;
import org.waggle.driver.table.TableModel;
import org.waggle.driver.table.TrainedColumns;
import org.waggle.driver.table.TypedPredictions;

/**
 * A language model that generates or scores a completion for each row of a DataFrame.
 *
 * <p>A completion depends only on its row, the model and the seed. A second column, ending in {@code _reason}, explains
 * a missing one. With an {@link #environment}, each row is an episode: its last turn is the completion, and a third
 * column, ending in {@code _episode}, has the transcript. A model that has learned labels adds
 * {@link TypedPredictions}.
 */
public final class PolicyModel extends ColumnParams implements DefaultParamsWritable {
    static final String NONE = "none";

    private static final long serialVersionUID = 1;

    private final Param<String> source;
    private final Param<String> environment;
    private boolean wasSavedWithEnvironment;
    private transient @Nullable Loaded loaded;
    private transient @Nullable Opened described;

    /** The model that schemas are taken from. It is kept, since opening a run's model verifies all its weights. */
    private record Opened(String files, TableModel model) {}

    /** A backup of a loaded model's weights. It is valid only while the model's {@code source} param is unchanged. */
    private record Loaded(String source, ModelBackup backup) {}

    /** Creates a model with a random uid and no source. */
    public PolicyModel() {
        this(Identifiable$.MODULE$.randomUID("policyModel"));
    }

    /** Creates a model with the given Spark ML uid. */
    public PolicyModel(String uid) {
        super(uid);
        source = text("source", "a run, whose newest checkpoint is taken, or a folder in Hugging Face layout");
        environment = text("environment", "environment as YAML, or a run folder to use its own; empty for none");
        setDefault(environment, "");
    }

    /** Returns a reader for models saved by {@link #write}. */
    public static MLReader<PolicyModel> read() {
        return new PolicyModelReader();
    }

    /** Loads a model saved by {@code save}. */
    public static PolicyModel load(String path) {
        return read().load(path);
    }

    /**
     * Opens and validates a saved Spark ML stage, or else any model that {@link #source} accepts. In the latter case
     * the input column defaults to the prompt column used in training, and {@link #outputCol} to empty unless the model
     * has learned labels.
     *
     * @param uid the new model's uid; ignored for a saved stage
     * @throws org.waggle.common.failure.RunException if there is no such model
     */
    public static PolicyModel open(SparkSession spark, String path, String uid) {
        Storage storage = HadoopSettings.storage(spark);
        Path root = storage.qualified(path);
        if (storage.exists(new Path(root, "stages")) && storage.exists(new Path(root, "metadata"))) {
            throw RunException.input("Cannot load %s as a model: it is a pipeline (use PipelineModel.load)", path);
        }
        if (storage.list(new Path(root, "metadata")).stream()
                .anyMatch(file -> file.getPath().getName().startsWith("part-"))) {
            TableModel.open(spark, PolicyModelReader.weights(storage, new Path(path)));
            return load(path);
        }
        PolicyModel model = new PolicyModel(uid).setSource(path);
        TableModel opened = TableModel.open(spark, path);
        model.setDefault(model.outputCol(), TypedPredictions.of(opened.model()).isPresent() ? DEFAULT_OUTPUT : "");
        return model.fittedOn(TrainedColumns.prompt(opened));
    }

    /** Takes the weights from a saved stage, and backs them up. */
    PolicyModel readFrom(Storage storage, Path stage, ModelBackup.OnFailure onFailure) {
        return backedUp(storage, PolicyModelReader.weights(storage, stage), onFailure);
    }

    private PolicyModel backedUp(Storage storage, String folder, ModelBackup.OnFailure onFailure) {
        loaded = ModelBackup.of(storage, storage.qualified(folder), onFailure)
                .map(backup -> new Loaded(folder, backup))
                .orElse(null);
        set(source, folder);
        return this;
    }

    /** Notes that the model has an environment, which loading is about to clear. */
    void rememberEnvironment() {
        wasSavedWithEnvironment = needsEnvironment();
    }

    /** Returns whether the model has an environment, or was saved with one that nothing has replaced. */
    boolean needsEnvironment() {
        return getOrDefault(environment).isEmpty()
                ? wasSavedWithEnvironment
                : !getOrDefault(environment).equals(NONE);
    }

    /** Returns the backup of the current source, if there is one. */
    Optional<ModelBackup> backup() {
        return Optional.ofNullable(loaded)
                .filter(it -> it.source().equals(getOrDefault(source)))
                .map(Loaded::backup);
    }

    /** Returns where the model's files are now: in its backup if it has one, since the source may be overwritten. */
    String files() {
        return backup().map(ModelBackup::path).orElseGet(() -> getOrDefault(source));
    }

    /** Returns the warnings of the run that trained this model, oldest first; once saved, only by their kind. */
    public List<RunWarning> warnings() {
        return new ModelWarnings(HadoopSettings.storage(SparkSession.active()), files()).read();
    }

    /** Makes the prompt column of training the default input column. */
    PolicyModel fittedOn(String column) {
        setDefault(inputCol(), column);
        return this;
    }

    /** A run, a model folder or a Hub id. */
    public Param<String> source() {
        return source;
    }

    /**
     * The environment for multi-turn episodes, or {@code none}; a model trained or saved with one needs either. Accepts
     * a run folder, or YAML (inline or a file) with one environment or the keys {@code environment} and
     * {@code episodes}. {@link #load} clears it, because a loaded model must not bring executable code with it.
     */
    public Param<String> environment() {
        return environment;
    }

    /** Sets {@link #source}. A model inside a saved pipeline is backed up, as by {@link #load}. */
    public PolicyModel setSource(String value) {
        if (ModelBackup.isInPipeline(value) && SparkSession.getDefaultSession().isDefined()) {
            return backedUp(HadoopSettings.storage(SparkSession.active()), value, ModelBackup::refuse);
        }
        set(source, value);
        return this;
    }

    /** Sets {@link #inputCol}. */
    public PolicyModel setInputCol(String value) {
        set(inputCol(), value);
        return this;
    }

    /** Sets {@link #replyCol}. */
    public PolicyModel setReplyCol(String value) {
        set(replyCol(), value);
        return this;
    }

    /** Sets {@link #outputCol}. */
    public PolicyModel setOutputCol(String value) {
        set(outputCol(), value);
        return this;
    }

    /** Sets {@link #instruction}. */
    public PolicyModel setInstruction(String value) {
        set(instruction(), value);
        return this;
    }

    /** Sets {@link #environment}. */
    public PolicyModel setEnvironment(String value) {
        set(environment, value);
        return this;
    }

    /** Sets {@link #sampler}. */
    public PolicyModel setSampler(String value) {
        set(sampler(), value);
        return this;
    }

    /** Sets {@link #reward}. */
    public PolicyModel setReward(String value) {
        set(reward(), value);
        return this;
    }

    /** Sets {@link #temperature}. */
    public PolicyModel setTemperature(double value) {
        set(temperature(), value);
        return this;
    }

    /** Sets {@link #topP}. */
    public PolicyModel setTopP(double value) {
        set(topP(), value);
        return this;
    }

    /** Sets {@link #topK}. */
    public PolicyModel setTopK(int value) {
        set(topK(), value);
        return this;
    }

    /** Sets {@link #minP}. */
    public PolicyModel setMinP(double value) {
        set(minP(), value);
        return this;
    }

    /** Sets {@link #maxTokens}. */
    public PolicyModel setMaxTokens(int value) {
        set(maxTokens(), value);
        return this;
    }

    /** Sets {@link #stop}. */
    public PolicyModel setStop(String... values) {
        set(stop(), values);
        return this;
    }

    /** Sets {@link #seed}. */
    public PolicyModel setSeed(long value) {
        set(seed(), value);
        return this;
    }

    /** Sets {@link #seedCol}. */
    public PolicyModel setSeedCol(String value) {
        set(seedCol(), value);
        return this;
    }

    /** Sets {@link #n}. */
    public PolicyModel setN(int value) {
        set(n(), value);
        return this;
    }

    /** Sets {@link #slots}. */
    public PolicyModel setSlots(int value) {
        set(slots(), value);
        return this;
    }

    /** Sets {@link #precision}. */
    public PolicyModel setPrecision(String value) {
        set(precision(), value);
        return this;
    }

    /** Sets {@link #quantization}. */
    public PolicyModel setQuantization(String value) {
        set(quantization(), value);
        return this;
    }

    @Override
    public Dataset<Row> transform(Dataset<?> table) {
        return transformWith(TableModel.open(table.sparkSession(), getOrDefault(source)), table);
    }

    /**
     * Transforms a table with a model that is already open, so that executors keep the model's weights loaded between
     * calls.
     */
    public Dataset<Row> transformWith(TableModel opened, Dataset<?> table) {
        TableModel model = opened.in(getOrDefault(precision()))
                .quantized(getOrDefault(quantization()))
                .instructed(getOrDefault(instruction()))
                .withSlots((Integer) getOrDefault(slots()));
        String input = input(table.schema());
        String output = output(table.schema());
        RowSampling draws = draws();
        Optional<CompletionLimits> trained = hasEnvironment()
                ? model.model().limitsOfEpisodes()
                : model.model().limitsOfTurns();
        List<String> stop = model.model().stopStrings();
        if (hasEnvironment()) {
            SamplingSettings settings = sampling(trained, model.episodeTokens(), stop);
            return model.played(table.toDF(), input, output, settings, draws, getOrDefault(environment));
        }
        if (getOrDefault(environment).isEmpty()
                && getOrDefault(replyCol()).isEmpty()
                && (needsEnvironment() || model.model().limitsOfEpisodes().isPresent())) {
            throw RunException.input(
                    "Missing value: environment (the model was %s, or none for single turns)",
                    needsEnvironment()
                            ? "saved with one; set it again"
                            : "trained in one; name its run to use its code");
        }
        if (hasSampler() && getOrDefault(replyCol()).isEmpty()) {
            SamplerSpec spec = new SamplerSpec("sampler", getOrDefault(sampler()), "reward", getOrDefault(reward()));
            boolean hasLabels = spec.hasLabels(HadoopSettings.storage(table.sparkSession()));
            SamplingSettings settings = hasLabels
                    ? sampling(Optional.empty(), model.usualTokens(), List.of())
                    : sampling(trained, model.replyTokens(), stop);
            return model.searched(table.toDF(), input, output, settings, draws, spec);
        }
        return getOrDefault(replyCol()).isEmpty()
                ? model.answered(table.toDF(), input, output, sampling(trained, model.replyTokens(), stop), draws)
                : model.scored(table.toDF(), input, getOrDefault(replyCol()), output);
    }

    private boolean hasEnvironment() {
        boolean isNamed = !List.of("", NONE).contains(getOrDefault(environment));
        if (isNamed && !getOrDefault(replyCol()).isEmpty()) {
            throw RunException.input("Invalid replyCol: it cannot be combined with an environment (unset one)");
        }
        if (isNamed && hasSampler()) {
            throw RunException.input("Invalid sampler: it cannot be combined with an environment (unset one)");
        }
        return isNamed;
    }

    @Override
    public StructType transformSchema(StructType schema) {
        String output = output(schema);
        if (!hasEnvironment() && !getOrDefault(replyCol()).isEmpty()) {
            return ResultSchemas.scored(schema, input(schema), getOrDefault(replyCol()), output);
        }
        StructType texts = hasEnvironment()
                ? ResultSchemas.played(schema, input(schema), output, draws())
                : ResultSchemas.answered(schema, input(schema), output, draws());
        return isDefined(source)
                ? TypedPredictions.of(described().model())
                        .map(typed -> typed.schema(texts, output))
                        .orElse(texts)
                : texts;
    }

    private TableModel described() {
        Opened known = described;
        if (known == null || !known.files().equals(files()) || known.model().isOutdated(SparkSession.active())) {
            known = new Opened(files(), TableModel.open(SparkSession.active(), files()));
            described = known;
        }
        return known.model();
    }

    @Override
    public PolicyModel copy(ParamMap extra) {
        PolicyModel copy = defaultCopy(extra);
        copy.loaded = loaded;
        copy.described = described;
        copy.wasSavedWithEnvironment = wasSavedWithEnvironment;
        return copy.setParent(parent());
    }

    /**
     * Saves the params and the weights. With the option {@code layout=huggingface}, the path itself is the model
     * folder. The options {@code dtype} and {@code adapterOnly} are those of {@code waggle export}.
     */
    @Override
    public MLWriter write() {
        return new PolicyModelWriter(this);
    }
}
