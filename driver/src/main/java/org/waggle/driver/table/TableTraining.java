package org.waggle.driver.table;

import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.hadoop.fs.Path;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.types.StructType;
import org.waggle.common.checkpoint.Lease;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.recipe.catalog.MethodKeywords;
import org.waggle.common.recipe.resolve.RecipeReader;
import org.waggle.common.recipe.yaml.RecipeWriter;
import org.waggle.common.spi.Task;
import org.waggle.common.storage.Storage;
import org.waggle.common.warning.Log;
import org.waggle.common.warning.Warning;
import org.waggle.driver.dataset.label.LabelType;
import org.waggle.driver.dataset.scan.Scans;
import org.waggle.driver.dataset.source.LabelColumn;
import org.waggle.driver.observe.metrics.MetricsLine;
import org.waggle.driver.observe.progress.ProgressDisplay.Surface;
import org.waggle.driver.observe.progress.RunConsole;
import org.waggle.driver.run.Resumption;
import org.waggle.driver.run.RunSetup;
import org.waggle.driver.run.arms.TunedRun;
import org.waggle.driver.run.input.ChangedInputs;
import org.waggle.driver.run.journal.Reports;
import org.waggle.driver.run.journal.StepListener;
import org.waggle.driver.run.memory.MemoryCheck;
import org.waggle.driver.run.memory.PlacedRun;
import org.waggle.driver.run.memory.estimate.RunMemory;
import org.waggle.driver.run.resolve.RunResolutionContext;
import org.waggle.driver.run.resolve.TrainingRecipes;
import org.waggle.driver.spark.GpuSize;
import org.waggle.driver.spark.HadoopSettings;
import org.waggle.driver.spark.RunningCluster;
import org.waggle.driver.spark.SparkSessions;
import org.waggle.driver.spark.StageBars;
import org.waggle.driver.spark.Versions;
import org.waggle.driver.train.context.StopSignal;
import org.waggle.driver.train.context.Termination;
import org.waggle.driver.train.phase.PhasePlugin;
import org.waggle.executor.host.hub.CacheUse;
import org.waggle.executor.model.DeferredWeights;
import org.waggle.executor.model.DriverSnapshots;
import org.waggle.executor.model.RunFolders;
import org.waggle.executor.prompt.task.RowTask;

/**
 * Trains in a Spark session that the caller owns.
 *
 * @param recipe YAML, without a task; may be {@code {}}
 * @param overrides values that replace the recipe's, as for {@code --set}
 * @param run the run folder, which executors must be able to write
 * @param source the recipe's file, for messages and the default name; empty for the run folder's name
 */
public record TableTraining(String recipe, List<String> overrides, String run, String source) {
    public TableTraining {
        Versions.requireSupported();
        overrides = List.copyOf(overrides);
    }

    /** Creates a training whose recipe has no file. */
    public TableTraining(String recipe, List<String> overrides, String run) {
        this(recipe, overrides, run, "");
    }

    /**
     * Returns a folder for a new run: {@code run} itself, or {@code run} with a number appended if that folder already
     * holds a run.
     */
    public static String free(SparkSession spark, String run) {
        Storage storage = HadoopSettings.storage(spark);
        return Storage.shown(new RunFolder(storage.qualified(run)).free(storage).root());
    }

    /** Returns a model's path for use in a recipe. If {@code source} is a run, returns the path of its final model. */
    public static String model(SparkSession spark, String source) {
        return new RunFolders(HadoopSettings.storage(spark)).forRecipe(source);
    }

    /** Returns a run's report so far as HTML; empty until a step has ended or a trial has begun. */
    public static String page(SparkSession spark, String run) {
        Storage storage = HadoopSettings.storage(spark);
        RunFolder folder = new RunFolder(storage.qualified(run));
        List<MetricsLine> lines = Reports.lines(storage, folder);
        return lines.isEmpty() && !storage.exists(folder.tuning()) ? "" : Reports.page(storage, folder, lines);
    }

    /**
     * Trains to the end.
     *
     * @param table the training data, whose column roles are inferred as for a file
     * @param out where progress is shown
     * @return the closing summary
     * @throws org.waggle.common.failure.RunException if the recipe can't be run on the table
     */
    public String fit(Dataset<Row> table, PrintStream out) {
        try (TableViews views = new TableViews(table.sparkSession())) {
            return on(table, views).train(table.sparkSession(), out);
        }
    }

    /** Returns a copy of this training that uses a table as its task, for as long as the views are open. */
    public TableTraining on(Dataset<Row> table, TableViews views) {
        requireDistinctNames(table);
        String view = TableViews.newName();
        views.add(view, table);
        List<String> all = new ArrayList<>(List.of("--implied task.type=table", "--implied task.name=" + view));
        all.addAll(overrides);
        return new TableTraining(recipe, all, run, source);
    }

    /**
     * Returns the type of the labels that the model would have after training on a table of this schema, by resolving
     * the recipe without rows or weights. Where that fails, it is the type of the column {@code label}, if any.
     */
    public Optional<LabelType> labelType(SparkSession spark, StructType schema, String label) {
        Storage storage = HadoopSettings.storage(spark);
        RecipeReader reader = new RecipeReader(
                PhasePlugin.components(),
                new RunResolutionContext(storage, spark.sparkContext().getConf()));
        try (TableViews views = new TableViews(spark)) {
            List<String> all = on(spark.createDataFrame(List.<Row>of(), schema), views).overrides;
            Task task = DeferredWeights.during(
                    new DriverSnapshots(storage),
                    any -> reader.read("recipe", recipe, all).task());
            return Optional.of(task instanceof RowTask rows ? rows.labelType() : "")
                    .filter(ddl -> !ddl.isEmpty())
                    .map(LabelType::parse);
        } catch (RunException e) {
            // The rows may show the roles that types do not, and training reports any other fault.
            return new LabelColumn(label, null).declared(schema);
        }
    }

    /** Rejects a table with duplicate column names, as a join can produce. Spark cannot select such columns. */
    private static void requireDistinctNames(Dataset<Row> table) {
        Set<String> seen = table.sparkSession().sessionState().conf().caseSensitiveAnalysis()
                ? new TreeSet<>()
                : new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
        for (String name : table.columns()) {
            if (!seen.add(name)) {
                throw RunException.input(
                        "Invalid column: %s (the table has several of that name; rename or drop all but one)", name);
            }
        }
    }

    /** Trains on the task that the overrides name, and returns the closing summary. */
    private String train(SparkSession spark, PrintStream out) {
        StopSignal stop = StopSignal.never();
        return Termination.delayedFor(
                        stop, () -> prepare(spark, new RunConsole(out, Surface.LOG), stop, StepListener.NONE))
                .get();
    }

    /**
     * Checks the recipe and creates the run's folder, from which the run can then be resumed.
     *
     * @param console may already hold the caller's own warnings
     * @return trains, and returns the closing summary
     */
    public Supplier<String> prepare(SparkSession spark, RunConsole console, StopSignal stop, StepListener listener) {
        TunedRun training = within(spark, listener, () -> prepared(spark, console, stop, listener));
        return () -> within(
                spark,
                listener,
                () -> Termination.delayedFor(stop, training::run).summary());
    }

    private static <R> R within(SparkSession spark, StepListener listener, Supplier<R> work) {
        return SparkSessions.within(
                spark,
                () -> StageBars.hiddenDuring(
                        spark.sparkContext(), () -> listener.script().attached(() -> CacheUse.holding(work))));
    }

    private TunedRun prepared(SparkSession spark, RunConsole console, StopSignal stop, StepListener listener) {
        JavaSparkContext context = JavaSparkContext.fromSparkContext(spark.sparkContext());
        Storage storage = HadoopSettings.storage(context);
        Path root = storage.qualified(run);
        new RunningCluster(context, console, stop::check).awaitAny();
        TrainingRecipes recipes = recipes(context, warning -> console.record(warning, 0), console);
        String name = source.isEmpty() ? root.getName() : source;
        Recipe read = recipes.readIfItFits(name, recipe, overrides, memory -> requireRoom(context, memory));
        if (storage.exists(new RunFolder(root).recipe())) {
            // The refusal advises resuming, so first say what that would ignore.
            new ExistingRun(context, new RunFolder(root))
                    .ignoredOf(read, console)
                    .forEach(console::warn);
        }
        RunFolder.requireUnused(storage, root);
        if (context.isLocal()) {
            new MemoryCheck(PlacedRun.on(context, RunMemory.of(read, storage))).requireHeap();
        }
        RunSetup.Created created = new RunSetup(
                        context,
                        read,
                        new RecipeWriter(recipes.components())::write,
                        recipes.context()::refitted,
                        recipes.longReplies(name, recipe, overrides),
                        console)
                .of(root);
        return new TunedRun(context, created.recipe(), created.folder(), console, stop, listener);
    }

    /** Makes the memory checks of this class and of {@link RunSetup}, in their order. */
    private static void requireRoom(JavaSparkContext context, RunMemory run) {
        MemoryCheck memory = new MemoryCheck(PlacedRun.on(context, run));
        if (context.isLocal()) {
            memory.requireHeap();
        }
        if (GpuSize.fromSettings(context.getConf()) > 0) {
            memory.requireGpu();
        }
    }

    /** Returns the resolver of recipes in a caller's session. {@code logged} receives the warnings that it prints. */
    static TrainingRecipes recipes(JavaSparkContext context, Consumer<Warning> logged, Log progress) {
        Storage storage = HadoopSettings.storage(context);
        RunResolutionContext resolution = RunResolutionContext.forRun(
                        storage, context.getConf(), () -> new RunningCluster(context, progress::progress))
                .scanningWith(new Scans(() -> context, progress));
        return new TrainingRecipes(resolution, logged);
    }

    /**
     * Resumes a run with another length, corrected code or other inference servers, given as overrides such as
     * {@code rewards=fixed.py} or {@code rollouts.urls=[URL]}. The listener sees each step.
     */
    public static String resume(
            SparkSession spark,
            String run,
            List<String> overrides,
            RunConsole console,
            StopSignal stop,
            StepListener listener) {
        Versions.requireSupported();
        return within(spark, listener, () -> resumed(spark, run, overrides, console, stop, listener));
    }

    private static String resumed(
            SparkSession spark,
            String run,
            List<String> overrides,
            RunConsole console,
            StopSignal stop,
            StepListener listener) {
        JavaSparkContext context = JavaSparkContext.fromSparkContext(spark.sparkContext());
        Storage storage = HadoopSettings.storage(context);
        RunFolder folder = RunFolder.open(storage, storage.qualified(run));
        Resumption resumption = new Resumption(storage, folder, overrides);
        Recipe stored = resumption.recipe();
        new RunningCluster(context, console, stop::check).awaitAny();
        try (Lease lease = Lease.acquire(storage, folder.lease())) {
            resumption.store(context, console);
            new ChangedInputs(context, folder).report(stored, console);
            TunedRun training = new TunedRun(context, stored, folder, console, stop, listener);
            return Termination.delayedFor(stop, () -> training.run(lease)).summary();
        }
    }

    /** Returns the keyword arguments of all training methods on the class path, including methods from plugins. */
    public static MethodKeywords keywords() {
        return new MethodKeywords(PhasePlugin.components());
    }
}
