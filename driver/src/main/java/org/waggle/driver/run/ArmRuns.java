package org.waggle.driver.run;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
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
import org.waggle.common.recipe.FormerDefaults;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.recipe.RecipeWriter;
import org.waggle.common.recipe.StateReplicas;
import org.waggle.common.storage.Storage;
import org.waggle.driver.compare.Arm;
import org.waggle.driver.compare.ArmResult;
import org.waggle.driver.compare.ArmRunner;
import org.waggle.driver.files.ClusterResources;
import org.waggle.driver.metrics.MetricsLine;
import org.waggle.driver.plan.Lengths;
import org.waggle.driver.stage.StopSignal;
import org.waggle.executor.model.RewardModels;

/**
 * Runs arms of a comparison, each in a folder of its own, and goes on with those that were begun before. Arms that
 * begin with the same phases share one run of them and branch off from its checkpoint.
 */
public final class ArmRuns implements ArmRunner {
    private static final String COUNT = "completions/count";
    private static final String SECONDS = "time/step";
    private static final double MINUTE = 60;
    private static final String HALF = ".half-a-copy";

    private final JavaSparkContext spark;
    private final Path root;
    private final Arms arms;
    private final RecipeWriter writer;
    private final Screen screen;
    private final Storage storage;
    private boolean arePrepared;

    /** What an arm's recipe is with a seed. */
    public interface Arms {
        /** The recipe of an arm. */
        Recipe recipe(Arm arm, long seed);

        /** The recipes of all arms, with each of their seeds. */
        Collection<Recipe> recipes();

        /** The recipe that a run began with. */
        Recipe stored(RunFolder run);
    }

    /**
     * Runs arms below a folder.
     *
     * @param metric name of the metric in a line
     * @param columns names of other numbers in lines
     */
    public record Target(Path root, String metric, List<String> columns) {
        /** Copies the list. */
        public Target {
            columns = List.copyOf(columns);
        }
    }

    private final String metric;
    private final List<String> columns;

    /** A runner of arms. */
    public ArmRuns(JavaSparkContext spark, Target target, Arms arms, RecipeWriter writer, Screen screen) {
        this.spark = spark;
        this.root = target.root();
        this.metric = target.metric();
        this.columns = target.columns();
        this.arms = arms;
        this.writer = writer;
        this.screen = screen;
        this.storage = new Storage(spark.hadoopConfiguration());
    }

    /** Names an arm's run with a seed. */
    public static String name(Arm arm, long seed) {
        return "%s-seed-%d".formatted(arm.name(), seed);
    }

    @Override
    public ArmResult run(Arm arm, long seed) {
        Recipe given = arms.recipe(arm, seed);
        RunFolder folder = new RunFolder(new Path(root, name(arm, seed)));
        screen.out().println("arm %s, seed %d: %s".formatted(arm.name(), seed, Storage.shown(folder.root())));
        if (!storage.exists(folder.recipe())) {
            prepareArms();
            branch(given, folder);
        }
        String stored = new String(storage.read(folder.recipe()), StandardCharsets.UTF_8);
        Recipe recipe = FormerDefaults.resuming(given, arms.stored(folder), stored, screen.out()::println);
        requireSame(recipe, folder);
        List<MetricsLine> lines = train(recipe, folder);
        double seconds = lines.stream()
                .mapToDouble(line -> line.number(SECONDS).orElse(0))
                .sum();
        return new ArmResult(
                arm.name(),
                seed,
                ArmResult.curve(lines, metric, line -> (long) line.number(COUNT).orElse(0)),
                seconds / MINUTE,
                columns.stream().map(name -> ArmResult.column(lines, name)).toList());
    }

    /** A file that only the last arm needs is checked before the first one trains. */
    private void prepareArms() {
        if (!arePrepared) {
            arms.recipes().forEach(new ClusterResources(spark)::prepare);
            arePrepared = true;
        }
    }

    /** Results of another recipe must not pass for this one's. */
    private void requireSame(Recipe recipe, RunFolder folder) {
        // Read and written again, as an earlier release wrote fewer keys.
        if (!StateReplicas.equalOtherwise(writer.write(arms.stored(folder)), writer.write(recipe))) {
            throw RunException.input(
                    "Cannot resume %s: its recipe differs from the arm's (remove that folder, or choose another --run)",
                    Storage.shown(folder.root()));
        }
    }

    private List<MetricsLine> train(Recipe recipe, RunFolder folder) {
        return new TrainingRun(spark, recipe, folder, screen, StopSignal.never())
                .run()
                .lines();
    }

    /**
     * Begins a run where the phases ended that it shares; the recipe is written last, so a half copy is no run. The
     * mark of a half copy says that it is ours to delete.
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
            RunFolder shared =
                    new RunFolder(new Path(root, "warm-up-" + writer.hash(first).substring(0, 12)));
            if (!storage.exists(shared.recipe())) {
                branch(first, shared);
            }
            CheckpointStore store = new CheckpointStore(storage, shared.checkpoints());
            Recipe resolved = Lengths.of(store).resolve(first);
            if (!resolved.hasAllSteps() || TrainingRun.newest(store) < resolved.totalSteps()) {
                train(first, shared);
            }
            copyRun(first, shared, folder);
        });
        new StoredPaths(storage, folder).store(recipe);
        RewardModels.markNewRun(recipe, storage, folder);
        storage.replace(folder.recipe(), writer.write(recipe).getBytes(StandardCharsets.UTF_8));
        storage.delete(mark);
    }

    /** Copies what a run has made, and of its checkpoints those that are needed to go on. */
    private void copyRun(Recipe recipe, RunFolder from, RunFolder to) {
        Set<String> own = Stream.of(from.recipe(), from.lease(), from.placement(), from.report(), from.checkpoints())
                .map(Path::getName)
                .collect(Collectors.toSet());
        storage.list(from.root()).stream()
                .filter(status -> !own.contains(status.getPath().getName()))
                .forEach(status -> copy(status.getPath(), to.root()));
        CheckpointStore store = new CheckpointStore(storage, from.checkpoints());
        Set<Integer> steps = new TreeSet<>();
        Part.of(Lengths.of(store).resolve(recipe), store::folder).forEach(part -> steps.add(part.to()));
        store.latest().map(Manifest::resultStep).ifPresent(steps::add);
        steps.forEach(step -> copy(store.folder(step), to.checkpoints()));
    }

    /** Copies a file, or a folder with all that is in it, into a folder. */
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
