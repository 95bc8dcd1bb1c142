package org.waggle.driver.table;

import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.apache.hadoop.fs.Path;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.recipe.RecipeReader;
import org.waggle.common.recipe.RecipeWriter;
import org.waggle.common.spi.ComponentRegistry;
import org.waggle.common.storage.Storage;
import org.waggle.driver.metrics.MetricsLine;
import org.waggle.driver.phase.PhasePlugin;
import org.waggle.driver.progress.ProgressDisplay.Surface;
import org.waggle.driver.run.Reports;
import org.waggle.driver.run.RunPlan;
import org.waggle.driver.run.RunSurroundings;
import org.waggle.driver.run.Screen;
import org.waggle.driver.run.TrainingRun;
import org.waggle.driver.stage.StopSignal;
import org.waggle.executor.BuiltinPlugin;
import org.waggle.executor.model.RunFolders;

/**
 * Trains on the rows of a table, in the session that it belongs to.
 *
 * @param recipe YAML, without a task; may be {@code {}}
 * @param overrides what replaces values of it, as {@code --set} takes it
 * @param run folder of the run, which executors see
 */
public record TableTraining(String recipe, List<String> overrides, String run) {
    /** Copies the overrides. */
    public TableTraining {
        overrides = List.copyOf(overrides);
    }

    /** The folder, or if it holds a run the first of its name and a number that doesn't. */
    public static String free(SparkSession spark, String run) {
        Storage storage = new Storage(spark.sparkContext().hadoopConfiguration());
        return Storage.shown(new RunFolder(storage.qualified(run)).free(storage).root());
    }

    /** A model as a recipe names it; of a run that of its newest checkpoint. */
    public static String model(SparkSession spark, String source) {
        return new RunFolders(new Storage(spark.sparkContext().hadoopConfiguration())).forRecipe(source);
    }

    /** What is to be seen of a run so far, as a page of HTML; empty before its first step has ended. */
    public static String page(SparkSession spark, String run) {
        Storage storage = new Storage(spark.sparkContext().hadoopConfiguration());
        RunFolder folder = new RunFolder(storage.qualified(run));
        List<MetricsLine> lines = Reports.lines(storage, folder);
        return lines.isEmpty() ? "" : Reports.page(storage, folder, lines);
    }

    /**
     * Trains to the end.
     *
     * @param table its columns are found as those of a file are
     * @param out where progress is shown
     * @return what was reached, for a person
     * @throws org.waggle.common.failure.RunException if the recipe can't be run on it
     */
    public String fit(Dataset<Row> table, PrintStream out) {
        return fit(table, out, StopSignal.never());
    }

    /** The same, until a signal is given: then it goes on later from its newest checkpoint. */
    public String fit(Dataset<Row> table, PrintStream out, StopSignal stop) {
        JavaSparkContext context =
                JavaSparkContext.fromSparkContext(table.sparkSession().sparkContext());
        Storage storage = new Storage(context.hadoopConfiguration());
        Path root = storage.qualified(run);
        RunFolder.refuseTaken(storage, root);
        // In all sessions, as the data are read in whichever is active.
        String view = "waggle_" + UUID.randomUUID().toString().replace('-', '_');
        table.createOrReplaceGlobalTempView(view);
        try {
            List<String> all = new ArrayList<>(List.of("task.type=table", "task.name=global_temp." + view));
            all.addAll(overrides);
            ComponentRegistry components = ComponentRegistry.of(new BuiltinPlugin(), new PhasePlugin());
            RunSurroundings around = new RunSurroundings(storage, context.getConf());
            Recipe read = new RecipeReader(components, around)
                    .read(root.getName(), recipe, all, tried -> TrainingRun.tried(tried, storage));
            if (context.isLocal()) {
                RunPlan.memory(read, storage).requireHeap(read);
            }
            RunFolder folder = TrainingRun.prepare(context, read, root, new RecipeWriter(components).write(read));
            Screen screen = new Screen(out, Surface.LOG);
            return new TrainingRun(context, read, folder, screen, stop).run().summary();
        } finally {
            table.sparkSession().catalog().dropGlobalTempView(view);
        }
    }
}
