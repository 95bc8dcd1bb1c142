package org.waggle.driver.dataset;

import java.io.Serializable;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.hadoop.fs.Path;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.util.LongAccumulator;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.checkpoint.SeriesFolder;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Split;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.PhaseRecipe;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.spi.Task;
import org.waggle.common.storage.Storage;
import org.waggle.common.warning.Log;
import org.waggle.common.warning.Warning;
import org.waggle.common.warning.WarningKind;
import org.waggle.driver.dataset.format.Fingerprint;
import org.waggle.driver.dataset.scan.ScanProgress;
import org.waggle.driver.dataset.snapshot.SnapshotManifest;
import org.waggle.driver.dataset.snapshot.SnapshotMigration;
import org.waggle.driver.dataset.snapshot.SnapshotTask;
import org.waggle.driver.dataset.source.DataOrigin;
import org.waggle.driver.dataset.source.DataOrigins;
import org.waggle.driver.dataset.source.SourceFile;
import org.waggle.driver.dataset.validation.RequiredColumns;
import org.waggle.driver.spark.HadoopSettings;
import org.waggle.driver.spark.OnExecutor;
import org.waggle.driver.spark.files.DriverFiles;
import org.waggle.executor.model.Models;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.prompt.task.DerivedTask;
import org.waggle.executor.prompt.task.HeldOut;
import org.waggle.executor.prompt.task.RowTask;
import org.waggle.executor.prompt.task.Table;

/**
 * Finds the datasets whose rows are no longer those that a run stored, so that resuming can say that it ignores them.
 *
 * <p>Files with their recorded names, sizes and times are not read. Other files, and tables, are snapshotted again into
 * a temporary folder. So a new run pays nothing, and copying, reordering or repartitioning rows is no change.
 *
 * @param log receives only the progress of a long comparison
 */
public record ChangedData(JavaSparkContext spark, RunFolder run, Log log) {
    /** Compares the data of a recipe, its nodes and its phases with the run's. Data that are gone get no warning. */
    public List<Warning> warnings(Recipe recipe) {
        List<Warning> found = new ArrayList<>(compare(recipe, recipe.task(), RequiredColumns.of(recipe), run.data()));
        for (String node : recipe.nodes().keySet()) {
            RequiredColumns required = RequiredColumns.of(recipe).beside(recipe.task());
            found.addAll(compare(recipe, recipe.node(node).task(), required, run.data(node)));
        }
        for (Recipe part : recipe.parts()) {
            for (PhaseRecipe phase :
                    part.phases().stream().filter(PhaseRecipe::hasOwnTask).toList()) {
                found.addAll(compare(
                        part, phase.task(), RequiredColumns.of(recipe, part, phase), run.dataOfPhase(phase.name())));
            }
        }
        return found.stream().distinct().toList();
    }

    private List<Warning> compare(Recipe recipe, Task task, RequiredColumns required, Path stored) {
        if (!(DerivedTask.source(task) instanceof RowTask rows)) {
            return List.of();
        }
        try {
            return mayDiffer(rows, stored)
                    ? differences(recipe, task, rows, besideStored(required).storedIn(run::dataOfPhase), stored)
                    : List.of();
        } catch (RunException e) {
            if (e.kind() == FailureKind.STOPPED) {
                throw e;
            }
            return uncompared(rows, "cannot be read now", e.marked());
        }
    }

    /** The stored rows of a node or a phase lack what the run holds out, so the fresh ones must lack it too. */
    private RequiredColumns besideStored(RequiredColumns required) {
        Task measured = required.measured();
        if (measured == null || !Datasets.areAt(storage(), run.data())) {
            return required;
        }
        Path readable = new DriverFiles(spark).readable(run.data());
        return required.beside(
                Datasets.opened(spark, measured, null, RequiredColumns.NONE, readable, log.progressOnly()));
    }

    private List<Warning> uncompared(RowTask rows, String reason, String detail) {
        return List.of(WarningKind.RESUMED_WITHOUT_COMPARISON.of(
                "%s may have changed, and %s. Resuming continues with the rows that %s stored. %s"
                        .formatted(Table.described(rows.path()), reason, Storage.shown(run.root()), detail)
                        .strip()));
    }

    private List<Warning> differences(Recipe recipe, Task task, RowTask rows, RequiredColumns required, Path stored) {
        try (TemporaryData fresh = new TemporaryData(spark)) {
            ModelSpec model =
                    Models.ofRun(recipe.parts().get(0), storage(), run).get(0).spec();
            Path readable = new DriverFiles(spark).readable(stored);
            Map<String, Digest> before =
                    contents(Datasets.opened(spark, task, model, required, readable, log.progressOnly()));
            List<Warning> found = contents(
                            Datasets.opened(spark, task, model, required, fresh.folder(), log.progressOnly()))
                    .entrySet()
                    .stream()
                    .filter(now -> !now.getValue().equals(before.get(now.getKey())))
                    .map(now -> warning(now.getKey(), before.getOrDefault(now.getKey(), Digest.NONE), now.getValue()))
                    .toList();
            return found.isEmpty() || SnapshotMigration.showChange(manifest(stored), manifest(fresh.folder()))
                    ? found
                    : uncompared(rows, "an earlier release stored its rows by other rules", "");
        }
    }

    private SnapshotManifest manifest(Path snapshot) {
        return SnapshotManifest.read(storage(), snapshot).orElseThrow();
    }

    private boolean mayDiffer(RowTask task, Path stored) {
        Optional<SnapshotManifest> manifest = SnapshotManifest.read(storage(), stored);
        // A run of a series has only the rows that were new, and later ones belong to the next run.
        if (manifest.isEmpty() || (stored.equals(run.data()) && SeriesFolder.isOfSeries(storage(), run))) {
            return false;
        }
        List<DataOrigin> origins = origins(task);
        return !origins.isEmpty()
                && (origins.stream().anyMatch(DataOrigin.Rows.class::isInstance)
                        || !listing(origins.stream().flatMap(origin -> origin.files().stream()))
                                .equals(listing(manifest.get().sources().stream())));
    }

    /** Returns none if the data are gone, as a DataFrame is after its session. The run does not need them. */
    private List<DataOrigin> origins(RowTask task) {
        DataOrigins origins = new DataOrigins(SparkSession.builder().getOrCreate(), storage());
        try {
            return Stream.concat(Stream.of(origins.all(task)), origins.heldOut(task).stream())
                    .toList();
        } catch (RunException e) {
            if (e.kind() != FailureKind.INPUT) {
                throw e;
            }
            return List.of();
        }
    }

    /** Leaves out the folders, because a project may have been moved. */
    private static List<String> listing(Stream<SourceFile> files) {
        return files.map(file -> "%s %d %d".formatted(new Path(file.path()).getName(), file.bytes(), file.modified()))
                .sorted()
                .toList();
    }

    /** Returns the digest of the task's own data and of each separate held-out set, by their names in messages. */
    private Map<String, Digest> contents(Task opened) {
        SnapshotTask snapshot = (SnapshotTask) DerivedTask.source(opened);
        RowTask task = snapshot.settings();
        Map<String, Digest> contents = new LinkedHashMap<>();
        contents.put(Table.described(task.path()), digest(snapshot, Split.TRAIN));
        if (task.heldOut() instanceof HeldOut.Named) {
            snapshot.heldOutSets()
                    .forEach((name, set) ->
                            contents.put("the held-out set " + name, digest((SnapshotTask) set, Split.HELD_OUT)));
        } else {
            contents.merge(Table.described(heldOutPath(task)), digest(snapshot, Split.HELD_OUT), Digest::plus);
        }
        return contents;
    }

    /** A task reads each file. */
    private Digest digest(SnapshotTask snapshot, Split split) {
        LongAccumulator rows = ScanProgress.counter(spark, "read");
        List<Integer> files = IntStream.range(0, snapshot.files(split)).boxed().toList();
        return ScanProgress.shown(
                        spark,
                        "comparing " + Table.described(snapshot.settings().path()),
                        log,
                        () -> OnExecutor.forEach(spark, files, file -> Digest.of(snapshot.problems(split, file), rows)))
                .stream()
                .reduce(Digest.NONE, Digest::plus);
    }

    private static String heldOutPath(RowTask task) {
        if (task.heldOut() instanceof HeldOut.Files files) {
            return files.path();
        }
        return task.heldOut() instanceof HeldOut.Rows table ? Table.shown(table.name()) : task.path();
    }

    private Warning warning(String data, Digest before, Digest now) {
        String change = before.rows() == now.rows()
                ? "as many rows, but other ones"
                : "%,d usable rows instead of %,d".formatted(now.rows(), before.rows());
        return WarningKind.CHANGED_DATA_IGNORED.of(
                ("%s has changed since %s started: it gives %s. Resuming continues with the stored rows"
                                + " (to use the new ones, start a run in another folder)")
                        .formatted(data, Storage.shown(run.root()), change));
    }

    private Storage storage() {
        return HadoopSettings.storage(spark);
    }

    /** A count of problems and the sum of their hashes, which does not depend on their order. */
    private record Digest(long rows, BigInteger sum) implements Serializable {
        static final Digest NONE = new Digest(0, BigInteger.ZERO);

        static Digest of(Stream<Problem> problems, LongAccumulator read) {
            return problems.peek(any -> read.add(1))
                    .map(problem -> new Digest(
                            1, new BigInteger(Fingerprint.of(problem.toString()).bits())))
                    .reduce(NONE, Digest::plus);
        }

        Digest plus(Digest other) {
            return new Digest(rows + other.rows, sum.add(other.sum));
        }
    }
}
