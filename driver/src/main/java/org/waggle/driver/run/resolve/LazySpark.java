package org.waggle.driver.run.resolve;

import java.util.Optional;
import java.util.function.Supplier;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.Path;
import org.apache.spark.api.java.JavaSparkContext;
import org.jspecify.annotations.Nullable;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.storage.Storage;
import org.waggle.common.warning.Log;
import org.waggle.driver.dataset.TemporaryData;
import org.waggle.driver.dataset.scan.Scans;
import org.waggle.driver.dataset.tables.TableSnapshots;
import org.waggle.driver.spark.HadoopSettings;
import org.waggle.driver.spark.RunningCluster;

/**
 * A Spark context and a temporary folder, each created on first use. Closing this stops Spark and deletes the folder.
 */
public final class LazySpark implements AutoCloseable {
    private final Supplier<JavaSparkContext> starter;
    private final Log log;
    private @Nullable JavaSparkContext context;
    private @Nullable TemporaryData temporary;

    /**
     * Creates an instance without starting Spark.
     *
     * @param starter starts Spark; called at most once
     * @param log receives a line for each table that is copied and for each minute without an executor, and the
     *     progress of long scans
     */
    public LazySpark(Supplier<JavaSparkContext> starter, Log log) {
        this.starter = starter;
        this.log = log;
    }

    /** Returns the context. The first call starts Spark, and waits for an executor. */
    public JavaSparkContext context() {
        if (context == null) {
            context = starter.get();
            new RunningCluster(context, log).awaitAny();
        }
        return context;
    }

    /** Returns this application as the place for scans of data. */
    public Scans scans() {
        return new Scans(this::context, log);
    }

    /** Returns a temporary folder that executors can read; it does not exist yet. */
    public Path folder(String name) {
        if (temporary == null) {
            temporary = new TemporaryData(context());
        }
        return new Path(temporary.folder(), name);
    }

    /**
     * Returns a recipe or a part of one, bound to copies of the Spark tables that it reads.
     *
     * @param run a run whose stored table copies are preferred
     */
    public <T> T withTables(T recipe, Optional<RunFolder> run) {
        return TableSnapshots.areNeeded(recipe) ? tables(run).bind(recipe) : recipe;
    }

    /** As {@link #withTables}, for use in this process only. SQLite files and JDBC databases then need no Spark. */
    public <T> T withTablesInProcess(T recipe, Optional<RunFolder> run, Storage storage) {
        return inProcess(storage.configuration(), run).bind(recipe);
    }

    /**
     * Returns the table snapshots that copy Spark tables into the temporary folder, unless {@code run} has stored
     * copies.
     */
    public TableSnapshots tables(Optional<RunFolder> run) {
        return context().isLocal()
                ? inProcess(HadoopSettings.of(context()), run)
                : new TableSnapshots(context(), folder("tables"), run.map(RunFolder::tables), log);
    }

    private TableSnapshots inProcess(Configuration hadoop, Optional<RunFolder> run) {
        return TableSnapshots.inProcess(hadoop, () -> folder("tables"), run.map(RunFolder::tables), log);
    }

    /**
     * Deletes the temporary folder when the JVM exits. Use this instead of {@link #close} if results are computed
     * lazily.
     */
    public void deleteOnExit() {
        if (temporary != null) {
            temporary.deleteOnExit();
        }
    }

    @Override
    public void close() {
        try {
            if (temporary != null) {
                temporary.close();
            }
        } finally {
            if (context != null) {
                context.close();
            }
        }
    }
}
