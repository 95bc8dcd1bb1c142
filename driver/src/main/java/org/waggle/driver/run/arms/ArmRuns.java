package org.waggle.driver.run.arms;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.hadoop.fs.FileUtil;
import org.apache.hadoop.fs.Path;
import org.apache.spark.api.java.JavaSparkContext;
import org.waggle.common.checkpoint.CheckpointStore;
import org.waggle.common.checkpoint.Manifest;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.InertKeys;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.recipe.resolve.FormerDefaults;
import org.waggle.common.recipe.yaml.RecipeWriter;
import org.waggle.common.storage.Storage;
import org.waggle.driver.observe.metrics.MetricsLine;
import org.waggle.driver.observe.progress.RunConsole;
import org.waggle.driver.report.compare.Arm;
import org.waggle.driver.report.compare.ArmResult;
import org.waggle.driver.report.compare.ArmRunner;
import org.waggle.driver.run.TrainingRun;
import org.waggle.driver.run.input.StoredPaths;
import org.waggle.driver.run.journal.Reports;
import org.waggle.driver.run.session.RunPart;
import org.waggle.driver.spark.HadoopSettings;
import org.waggle.driver.spark.files.ClusterResources;
import org.waggle.driver.train.context.StopSignal;
import org.waggle.driver.train.plan.Lengths;
import org.waggle.executor.model.RewardModels;

/**
 * Runs or resumes the arms of a comparison, each in its own folder. Arms that start with the same phases share one run
 * of those phases and branch from its checkpoint.
 */
public final class ArmRuns implements ArmRunner {
    private static final String COUNT = "completions/count";
    private static final String SECONDS = "time/step";
    private static final double MINUTE = 60;
    private static final String HALF = ".half-a-copy";

    private final JavaSparkContext spark;
    private final Target target;
    private final Arms arms;
    private final RecipeWriter writer;
    private final RunConsole console;
    private final Storage storage;
    private boolean arePrepared;

    /** Supplies the recipe for each arm and seed. */
    public interface Arms {
        /** Returns an arm's recipe with the given seed. */
        Recipe recipe(Arm arm, long seed);

        /** Returns the recipes of all arms and seeds. */
        Collection<Recipe> recipes();

        /** Returns the recipe stored in a run's folder. */
        Recipe stored(RunFolder run);
    }

    /**
     * The parent folder of the arms' runs, and the metrics to collect from them.
     *
     * @param metric name of the metric to compare
     * @param columns names of further metrics to report
     */
    public record Target(Path root, String metric, List<String> columns) {
        public Target {
            columns = List.copyOf(columns);
        }

        /**
         * Announces one arm, runs it in its folder, and collects its results.
         *
         * @param samples name of the metric that counts a step's samples
         * @param runner starts or resumes the run in a folder, and returns the metrics of all its steps
         */
        public ArmResult run(
                Arm arm, long seed, RunConsole console, String samples, Function<RunFolder, List<MetricsLine>> runner) {
            RunFolder folder = new RunFolder(new Path(root, name(arm, seed)));
            console.out().println("arm %s, seed %d: %s".formatted(arm.name(), seed, Storage.shown(folder.root())));
            List<MetricsLine> lines = runner.apply(folder);
            double seconds = lines.stream()
                    .mapToDouble(line -> line.number(SECONDS).orElse(0))
                    .sum();
            return new ArmResult(
                    arm.name(),
                    seed,
                    ArmResult.curve(
                            lines, metric, line -> (long) line.number(samples).orElse(0)),
                    seconds / MINUTE,
                    columns.stream().map(name -> ArmResult.column(lines, name)).toList());
        }
    }

    /** Creates a runner that stores its runs under the target's root. */
    public ArmRuns(JavaSparkContext spark, Target target, Arms arms, RecipeWriter writer, RunConsole console) {
        this.spark = spark;
        this.target = target;
        this.arms = arms;
        this.writer = writer;
        this.console = console;
        this.storage = HadoopSettings.storage(spark);
    }

    /** Returns the name of an arm's run with the given seed: {@code ARM-seed-N}. */
    public static String name(Arm arm, long seed) {
        return "%s-seed-%d".formatted(arm.name(), seed);
    }

    @Override
    public ArmResult run(Arm arm, long seed) {
        return target.run(arm, seed, console, COUNT, folder -> startOrResume(arms.recipe(arm, seed), folder));
    }

    private List<MetricsLine> startOrResume(Recipe given, RunFolder folder) {
        if (!storage.exists(folder.recipe())) {
            prepareArms();
            branch(given, folder);
        }
        String stored = folder.readRecipe(storage);
        Recipe recipe = FormerDefaults.resuming(given, arms.stored(folder), stored, console);
        requireSame(recipe, folder);
        return Reports.withInitial(storage, folder, train(recipe, folder));
    }

    /** Prepares all arms once, so that a file only the last arm needs is checked before the first trains. */
    private void prepareArms() {
        if (!arePrepared) {
            arms.recipes().forEach(new ClusterResources(spark)::prepare);
            arePrepared = true;
        }
    }

    /** Rejects a folder that holds the results of a different recipe. */
    private void requireSame(Recipe recipe, RunFolder folder) {
        // Re-serialize the stored recipe, because earlier releases wrote fewer keys.
        if (!InertKeys.equalOtherwise(writer.write(arms.stored(folder)), writer.write(recipe))) {
            throw RunException.input(
                    "Cannot resume %s: its recipe differs from the arm's (remove that folder, or choose another --run)",
                    Storage.shown(folder.root()));
        }
    }

    private List<MetricsLine> train(Recipe recipe, RunFolder folder) {
        return new TrainingRun(spark, recipe, folder, console, StopSignal.never())
                .run()
                .lines();
    }

    /**
     * Creates an arm's run from a copy of the initial phases that it shares with other arms. The recipe is written
     * last, so a partial copy is never mistaken for a run. A marker file identifies a partial copy as safe to delete.
     */
    private void branch(Recipe recipe, RunFolder folder) {
        Path mark = new Path(folder.root(), HALF);
        if (!storage.exists(mark) && !storage.list(folder.root()).isEmpty()) {
            throw RunException.input(
                    "Cannot start in %s: it is not empty (remove that folder, or choose another --run)",
                    Storage.shown(folder.root()));
        }
        storage.delete(folder.root());
        storage.makeFolder(folder.root());
        storage.replace(mark, new byte[0]);
        new SharedPhases(arms.recipes(), writer).of(recipe).ifPresent(first -> {
            RunFolder shared = new RunFolder(
                    new Path(target.root(), "warm-up-" + writer.hash(first).substring(0, 12)));
            if (!storage.exists(shared.recipe())) {
                branch(first, shared);
            }
            CheckpointStore store = new CheckpointStore(storage, shared.checkpoints());
            Recipe resolved = Lengths.of(store).resolve(first);
            if (!resolved.hasAllSteps() || TrainingRun.ended(store) < resolved.totalSteps()) {
                train(first, shared);
            }
            copyRun(first, shared, folder);
        });
        new StoredPaths(storage, folder).store(recipe);
        RewardModels.markNewRun(recipe, storage, folder);
        storage.replace(folder.recipe(), writer.write(recipe).getBytes(StandardCharsets.UTF_8));
        storage.delete(mark);
    }

    /** Copies a run's output, but only the checkpoints needed to continue from it. */
    private void copyRun(Recipe recipe, RunFolder from, RunFolder to) {
        Set<String> own = Stream.of(from.recipe(), from.lease(), from.placement(), from.report(), from.checkpoints())
                .map(Path::getName)
                .collect(Collectors.toSet());
        storage.list(from.root()).stream()
                .filter(status -> !own.contains(status.getPath().getName()))
                .forEach(status -> copy(status.getPath(), to.root()));
        CheckpointStore store = new CheckpointStore(storage, from.checkpoints());
        Set<Integer> steps = new TreeSet<>();
        RunPart.of(Lengths.of(store).resolve(recipe), store::folder).forEach(part -> steps.add(part.to()));
        store.latest().map(Manifest::resultStep).ifPresent(steps::add);
        steps.forEach(step -> copy(store.folder(step), to.checkpoints()));
    }

    /** Copies a file or folder recursively into {@code folder}. */
    private void copy(Path from, Path folder) {
        try {
            storage.makeFolder(folder);
            Path to = new Path(folder, from.getName());
            FileUtil.copy(storage.fileSystem(from), from, storage.fileSystem(to), to, false, storage.configuration());
        } catch (IOException e) {
            throw new RunException(
                    FailureKind.RESOURCE, "Cannot copy %s to %s: %s".formatted(from, folder, e.getMessage()), e);
        }
    }
}
