package org.waggle.driver.run.resolve;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.spark.SparkConf;
import org.apache.spark.sql.SparkSession;
import org.slf4j.LoggerFactory;
import org.waggle.common.data.Choice;
import org.waggle.common.data.Precision;
import org.waggle.common.data.Records;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.OneLine;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.AutoMap;
import org.waggle.common.recipe.EngineRecipe;
import org.waggle.common.recipe.PlacementRecipe;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.recipe.resolve.BegunRun;
import org.waggle.common.recipe.resolve.CompletionLimits;
import org.waggle.common.recipe.resolve.NamedColumns;
import org.waggle.common.recipe.resolve.ResolutionContext;
import org.waggle.common.recipe.resolve.ResolutionContext.Cluster;
import org.waggle.common.recipe.resolve.StoredPrompts;
import org.waggle.common.recipe.resolve.TrainedFormat;
import org.waggle.common.storage.Storage;
import org.waggle.common.warning.Warning;
import org.waggle.driver.dataset.label.LabelType;
import org.waggle.driver.dataset.scan.Scans;
import org.waggle.driver.dataset.source.DataFiles;
import org.waggle.driver.dataset.source.DataOrigins;
import org.waggle.driver.dataset.source.FileSchemaInference;
import org.waggle.driver.dataset.source.LabelColumn;
import org.waggle.driver.dataset.source.ReadingModel;
import org.waggle.driver.dataset.source.TableSchemaInference;
import org.waggle.driver.run.memory.GpuFit;
import org.waggle.driver.run.memory.Hardware;
import org.waggle.driver.run.memory.PlacedRun;
import org.waggle.driver.run.memory.estimate.ReferencePlan;
import org.waggle.driver.run.memory.estimate.RunMemory;
import org.waggle.driver.spark.GpuSize;
import org.waggle.driver.spark.RunningCluster;
import org.waggle.driver.spark.SparkSessions;
import org.waggle.driver.spark.TaskResources;
import org.waggle.driver.train.store.RolloutTable;
import org.waggle.executor.model.ModelSource;
import org.waggle.executor.model.RunFolders;
import org.waggle.executor.prompt.task.DataFormat;
import org.waggle.executor.prompt.task.Query;
import org.waggle.executor.prompt.task.RowTask;
import org.waggle.executor.prompt.task.Table;

/** Supplies the facts needed to resolve a recipe: the cluster, and the models and data in storage. */
public final class RunResolutionContext implements ResolutionContext {
    private final Storage storage;
    private final SparkConf settings;
    private final ModelFacts checkpoints;
    private final Map<String, Map<String, String>> columns;
    private final List<String> models;
    private final ExecutorFacts executors;
    private final Set<Warning> warnings;
    private final Map<String, String> decisions = new LinkedHashMap<>();
    private final Map<String, String> results = new LinkedHashMap<>();
    private final Map<String, String> labelTypes = new ConcurrentHashMap<>();
    private Optional<Scans> scans = Optional.empty();
    private Function<Recipe, EngineRecipe> refit = Recipe::engine;
    private Map<String, String> trainedColumns = Map.of();
    private NamedColumns namedColumns = NamedColumns.NONE;
    private Optional<Map<String, String>> seriesColumns = Optional.empty();
    private Optional<TrainedFormat> evaluated = Optional.empty();
    private Map<String, CompletionLimits> ofData = Map.of();

    /** Creates an instance that knows the cluster only from the settings that the Spark session will have. */
    public RunResolutionContext(Storage storage, SparkConf settings) {
        this(storage, settings, () -> 0);
    }

    /**
     * Creates an instance that takes the cluster's size from its settings.
     *
     * @param executorGpu returns the bytes of an executor's GPU, or 0 if unknown; called only if the settings do not
     *     determine the size
     */
    public RunResolutionContext(Storage storage, SparkConf settings, LongSupplier executorGpu) {
        this(storage, settings, ExecutorFacts.configured(settings, executorGpu));
    }

    private RunResolutionContext(Storage storage, SparkConf settings, ExecutorFacts executors) {
        this(storage, settings, executors, new ConcurrentHashMap<>(), List.of(), new LinkedHashSet<>());
    }

    /**
     * Creates an instance for a run that is about to start, which asks the cluster what its settings leave open.
     *
     * @param running starts Spark, if it is not yet running; called only if the recipe needs it
     */
    public static RunResolutionContext forRun(Storage storage, SparkConf settings, Supplier<RunningCluster> running) {
        return new RunResolutionContext(storage, settings, ExecutorFacts.asking(settings, running));
    }

    private RunResolutionContext(
            Storage storage,
            SparkConf settings,
            ExecutorFacts executors,
            Map<String, Map<String, String>> columns,
            List<String> models,
            Set<Warning> warnings) {
        this.storage = storage;
        this.settings = settings;
        this.columns = columns;
        this.models = models;
        this.warnings = warnings;
        this.executors = executors;
        this.checkpoints = new ModelFacts(storage);
    }

    @Override
    public RunResolutionContext forModels(List<String> folders) {
        RunResolutionContext copy = new RunResolutionContext(storage, settings, executors, columns, folders, warnings);
        copy.scans = scans;
        copy.seriesColumns = seriesColumns;
        return copy;
    }

    @Override
    public ResolutionContext keepingColumns(Map<String, String> trained, NamedColumns named) {
        RunResolutionContext copy = forModels(models);
        copy.trainedColumns = seriesColumns.orElse(trained);
        copy.namedColumns = named;
        return copy;
    }

    /** A series goes on from its last run's model, so it inherits that run's columns and not those of its base. */
    void continuing(Optional<BegunRun> begun) {
        seriesColumns =
                begun.filter(BegunRun::isOfSeries).map(run -> StoredPrompts.columns(run.source(), run.recipe()));
    }

    /** Has a cluster read tables and large files, instead of this process, and returns this context. */
    public RunResolutionContext scanningWith(Scans cluster) {
        scans = Optional.of(cluster);
        return this;
    }

    /** Returns detected roles without that of the prompts' images, unless a model reads images. */
    private Map<String, String> readable(Map<String, String> roles) {
        if (!roles.containsKey(RowTask.IMAGES)
                || models.stream().anyMatch(model -> ModelFacts.readsImages(storage, model))) {
            return roles;
        }
        Map<String, String> others = AutoMap.copyOf(roles);
        others.remove(RowTask.IMAGES);
        return others;
    }

    @Override
    public boolean generatesImages() {
        return models.stream().anyMatch(model -> ModelFacts.generatesImages(storage, model));
    }

    private ReadingModel reader() {
        return new ReadingModel(this::generatesImages, trainedColumns, namedColumns);
    }

    private FileSchemaInference schemaInference(String path) {
        return new FileSchemaInference(storage, path, reader(), scans, settings);
    }

    @Override
    public OptionalLong rows(String path, String format) {
        return DataFormat.named(format).map(schemaInference(path)::rows).orElse(OptionalLong.empty());
    }

    /** Returns the storage from which models and data are read. */
    public Storage storage() {
        return storage;
    }

    @Override
    public Cluster cluster() {
        return executors.size();
    }

    @Override
    public Optional<Precision> gpuPrecision() {
        return executors.gpuPrecision(settings);
    }

    @Override
    public int gpusPerTask() {
        return TaskResources.on(settings, PlacementRecipe.AUTO).gpusPerTask();
    }

    /** Has recipes take the format of a model that is evaluated in place of theirs, and returns this context. */
    public RunResolutionContext evaluating(TrainedFormat model) {
        evaluated = Optional.of(model);
        return this;
    }

    @Override
    public Optional<TrainedFormat> evaluated() {
        return evaluated;
    }

    @Override
    public Optional<CompletionLimits> limitsOfData(String phase) {
        return Optional.ofNullable(ofData.get(phase));
    }

    /** Resolves a recipe with the limits that the data of its supervised phases need, by the phases' names. */
    Recipe knowing(Map<String, CompletionLimits> limits, Supplier<Recipe> resolution) {
        ofData = limits;
        try {
            return resolution.get();
        } finally {
            ofData = Map.of();
        }
    }

    @Override
    public Checkpoint checkpoint(String folder) {
        return checkpoints.of(folder, this::warn);
    }

    /** Returns the facts about models that defaults have been chosen by. */
    ModelFacts modelFacts() {
        return checkpoints;
    }

    /** Logs each warning only once, because a recipe may be resolved several times. */
    void warn(Warning warning) {
        if (warnings.add(warning)) {
            LoggerFactory.getLogger(RunResolutionContext.class).warn("{}", warning.line());
        }
    }

    /** Returns the warnings that resolving has logged, for the run to store. */
    List<Warning> warnings() {
        return List.copyOf(warnings);
    }

    @Override
    public EngineRecipe fitted(Recipe recipe, Set<Choice> open) {
        refit = other -> fit(Records.with(other, "engine", recipe.engine()), open);
        return fit(recipe, open);
    }

    /** Repeats the last call of {@link #fitted} for a recipe with longer rows. On CPUs, it keeps its engine. */
    public EngineRecipe refitted(Recipe recipe) {
        return refit.apply(recipe);
    }

    private EngineRecipe fit(Recipe recipe, Set<Choice> open) {
        return GpuFit.of(gpuBytes(), settings, recipe.engine())
                .engine(RunMemory.of(recipe, storage).onGpusOf(settings), open);
    }

    private long gpuBytes() {
        long reported = GpuSize.isAssumed(settings) ? executors.gpuBytes() : 0;
        return reported > 0 ? reported : GpuSize.fromSettings(settings);
    }

    @Override
    public boolean fits(Recipe recipe) {
        Hardware hardware = Hardware.here(cluster().hasGpus() ? gpuBytes() : 0);
        int count = cluster().executors();
        return new ReferencePlan(recipe, storage).findError().isEmpty()
                && new PlacedRun(RunMemory.of(recipe, storage), settings, count, hardware).fits();
    }

    @Override
    public String resultOf(String model) {
        return results.computeIfAbsent(model, new RunFolders(storage)::forRecipe);
    }

    /** Returns what {@link #resultOf} has resolved each name to. */
    Map<String, String> results() {
        return results;
    }

    @Override
    public String pinned(String model) {
        return ModelSource.pinned(storage, model);
    }

    @Override
    public String format(String path) {
        return schemaInference(path).format().name().toLowerCase(Locale.ROOT);
    }

    @Override
    public Map<String, String> columns(String path, String format) {
        // Cached, because it reads every row. An unknown format is reported with its line when the recipe is read.
        return DataFormat.named(format)
                .map(known -> cached(known + " " + path, () -> columnsOfFiles(path, known)))
                .orElse(Map.of());
    }

    private Map<String, String> cached(String data, Supplier<Map<String, String>> roles) {
        return columns.computeIfAbsent(data + models + trainedColumns + namedColumns, key -> readable(roles.get()));
    }

    private Map<String, String> columnsOfFiles(String path, DataFormat format) {
        return schemaInference(path).needsSpark(format)
                ? scanning(path, session -> new DataOrigins(session, storage).columns(path, format, reader()))
                : schemaInference(path).columns(format);
    }

    @Override
    public String labelType(LabelData labels, String trained) {
        return labelTypes.computeIfAbsent(
                labels + trained, key -> LabelColumn.ddl(labels, trained, storage, this::scanning));
    }

    @Override
    public boolean matchesAny(LabelData values, String expression) {
        return LabelColumn.matchesAny(values, expression, storage, this::scanning);
    }

    @Override
    public List<String> mapsIn(String labelType) {
        return LabelType.parse(labelType).maps();
    }

    @Override
    public boolean areDocuments(Map<String, String> roles) {
        return RowTask.isPlainText(roles);
    }

    @Override
    public boolean hasHeldOutSplit(String path, String format) {
        try {
            return DataFormat.named(format)
                    .filter(known -> new DataFiles(storage, known).hasHeldOutSplit(path))
                    .isPresent();
        } catch (RunException e) {
            // A recipe that names its format and columns can be read without its data; reading them reports this.
            if (e.kind() == FailureKind.INPUT) {
                return false;
            }
            throw e;
        }
    }

    @Override
    public Map<String, String> columnsOfTable(String name, String sql) {
        String path = Table.shown(name);
        String query = Table.query(name, sql);
        Function<SparkSession, Map<String, String>> infer =
                spark -> TableSchemaInference.columns(TableSchemaInference.rows(spark, path, query), path, reader());
        return cached(query, () -> scanning(path, infer));
    }

    @Override
    public Map<String, String> columnsOfSamples(String sql) {
        // Cached, because repeated phases share a query and it may have to start Spark.
        return readable(columns.computeIfAbsent(
                Query.over(RolloutTable.noRows(), sql),
                query -> withTables(spark -> TableSchemaInference.columns(spark, OneLine.of(sql), query))));
    }

    /** Even the first rows of a query can take a pass over its tables. */
    <T> T scanning(String path, Function<SparkSession, T> infer) {
        return Scans.detectingColumns(scans, settings, path, infer);
    }

    /** Computes with a session that sees the catalogs' tables, which is started and stopped if none runs. */
    <T> T withTables(Function<SparkSession, T> infer) {
        return SparkSessions.withCatalogs(settings, infer);
    }

    @Override
    public void decided(String key, String value, String rule) {
        decisions.put(key, "# auto          %s: %s (%s)\n".formatted(key, value, rule));
    }

    /** Returns whether a key whose path has this ending was chosen automatically. */
    public boolean hasDecided(String ending) {
        return decisions.keySet().stream().anyMatch(key -> key.endsWith(ending));
    }

    /** Returns the settings chosen automatically so far, one per line. */
    public String decisions() {
        return String.join("", decisions.values());
    }
}
