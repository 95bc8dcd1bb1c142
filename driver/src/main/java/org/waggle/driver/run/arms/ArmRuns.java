package org.waggle.driver.run.arms;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.apache.hadoop.fs.Path;
import org.apache.spark.api.java.JavaSparkContext;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.checkpoint.StoredRun;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.InertKeys;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.recipe.yaml.RecipeWriter;
import org.waggle.common.storage.Storage;
import org.waggle.driver.observe.metrics.MetricsLine;
import org.waggle.driver.observe.progress.RunConsole;
import org.waggle.driver.report.compare.Arm;
import org.waggle.driver.report.compare.ArmResult;
import org.waggle.driver.report.compare.ArmRunner;
import org.waggle.driver.run.journal.Reports;
import org.waggle.driver.run.journal.StepListener;
import org.waggle.driver.spark.HadoopSettings;
import org.waggle.driver.spark.files.ClusterResources;
import org.waggle.driver.train.context.StopSignal;
import org.waggle.driver.train.phase.PhasePlugin;

/** Runs or resumes the arms of a comparison, each in its own folder. */
public final class ArmRuns implements ArmRunner {
    private static final String COUNT = "completions/count";
    private static final String SECONDS = "time/step";
    private static final double MINUTE = 60;

    private final JavaSparkContext spark;
    private final Target target;
    private final Map<String, Recipe> arms;
    private final RecipeWriter writer;
    private final RunConsole console;
    private final Storage storage;
    private boolean arePrepared;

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

    /** Creates a runner that stores its runs under the target's root. {@code arms} is keyed by {@link #name}. */
    public ArmRuns(
            JavaSparkContext spark, Target target, Map<String, Recipe> arms, RecipeWriter writer, RunConsole console) {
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
        Recipe recipe = Objects.requireNonNull(arms.get(name(arm, seed)));
        return target.run(arm, seed, console, COUNT, folder -> startOrResume(recipe, folder));
    }

    private List<MetricsLine> startOrResume(Recipe recipe, RunFolder folder) {
        if (!storage.exists(folder.recipe())) {
            prepareArms();
            new ArmFolders(
                            storage,
                            arms.values(),
                            writer,
                            name -> new RunFolder(new Path(target.root(), name)),
                            this::train)
                    .branch(recipe, folder);
        }
        requireSame(recipe, folder);
        return Reports.withInitial(storage, folder, train(recipe, folder));
    }

    /** Prepares all arms once, so that a file only the last arm needs is checked before the first trains. */
    private void prepareArms() {
        if (!arePrepared) {
            arms.values().forEach(new ClusterResources(spark)::prepare);
            arePrepared = true;
        }
    }

    /** Rejects a folder that holds the results of a different recipe. */
    private void requireSame(Recipe recipe, RunFolder folder) {
        if (!InertKeys.equalOtherwise(
                new StoredRun(storage, folder).recipe(PhasePlugin.components(), List.of()), recipe)) {
            throw RunException.input(
                    "Cannot resume %s: its recipe differs from the arm's (remove that folder, or choose another --run)",
                    Storage.shown(folder.root()));
        }
    }

    private List<MetricsLine> train(Recipe recipe, RunFolder folder) {
        return new TunedRun(spark, recipe, folder, console, StopSignal.never(), new Compared())
                .run()
                .lines();
    }

    /** That an arm harms the model is a finding of the comparison, and no failure. */
    private record Compared() implements StepListener {
        @Override
        public boolean acceptsWorseResult() {
            return true;
        }

        @Override
        public void after(Paused paused) {}
    }
}
