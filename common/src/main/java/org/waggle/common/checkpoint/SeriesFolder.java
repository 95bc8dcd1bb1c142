package org.waggle.common.checkpoint;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.Path;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.Json;
import org.waggle.common.storage.Storage;

/**
 * The folder layout of a series of scheduled runs.
 *
 * @param root the folder, as the user wrote it
 */
public record SeriesFolder(Path root) {
    private static final String RUNS = "runs";
    private static final Pattern RUN = Pattern.compile("\\d{6,9}");

    /** Returns whether a run belongs to a series. */
    public static boolean isOfSeries(Storage storage, RunFolder run) {
        Path runs = run.root().getParent();
        return RUN.matcher(run.name()).matches()
                && runs.getName().equals(RUNS)
                && storage.exists(new SeriesFolder(runs.getParent()).lease());
    }

    /** The folder of the {@link Lease}, which lets only one driver at a time add a run. */
    public Path lease() {
        return new Path(root, "lease");
    }

    /** The file that points to the promoted model; see {@link Promoted}. */
    public Path promoted() {
        return new Path(root, "promoted.json");
    }

    /** The outcome of the latest invocation, as one JSON object. */
    public Path outcome() {
        return new Path(root, "outcome.json");
    }

    /**
     * The folder of a run.
     *
     * @param number from 1
     */
    public RunFolder run(int number) {
        return new RunFolder(new Path(root, name(number)));
    }

    /** Returns a run's path relative to the series folder, such as {@code runs/000012}. */
    public static String name(int number) {
        return "%s/%06d".formatted(RUNS, number);
    }

    /** A run's outcome as one JSON object, written when the run ends. */
    public Path outcome(int number) {
        return new Path(run(number).root(), "outcome.json");
    }

    /** Returns the numbers of the existing run folders, in ascending order. */
    public List<Integer> runs(Storage storage) {
        return storage.list(new Path(root, RUNS)).stream()
                .filter(FileStatus::isDirectory)
                .map(status -> status.getPath().getName())
                .filter(name -> RUN.matcher(name).matches())
                .map(Integer::valueOf)
                .sorted()
                .toList();
    }

    /**
     * Returns the promoted model, or empty if no run has been promoted.
     *
     * @throws RunException if the file is corrupt
     */
    public Optional<Promoted> promoted(Storage storage) {
        if (!storage.exists(promoted())) {
            return Optional.empty();
        }
        try {
            return Optional.of(Json.as(Json.parse(storage.read(promoted())), Promoted.class));
        } catch (IOException e) {
            throw RunException.input(
                    "Cannot read %s: it is corrupt (remove it: the next scheduled run recreates it)", promoted());
        }
    }

    /** Atomically replaces the pointer to the promoted model. */
    public void promote(Storage storage, Promoted promoted) {
        storage.replace(promoted(), Json.page(promoted));
    }

    /**
     * The promoted model of a series.
     *
     * @param run number of the run
     * @param step step of its checkpoint
     * @param model the model's folder, relative to the series folder
     * @param metric the promotion metric, as EVALUATOR/METRIC
     * @param score the metric's value
     */
    public record Promoted(int run, int step, String model, String metric, double score) {}
}
