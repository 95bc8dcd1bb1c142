package org.waggle.driver.cli.training;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.function.BiFunction;
import org.apache.hadoop.fs.Path;
import org.apache.spark.api.java.JavaSparkContext;
import org.jspecify.annotations.Nullable;
import org.waggle.common.checkpoint.Lease;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.JobRecipe;
import org.waggle.common.recipe.JobRecipes;
import org.waggle.common.recipe.RecipeSecrets;
import org.waggle.common.storage.Storage;
import org.waggle.driver.cli.option.RecipeOptions;
import org.waggle.driver.cli.option.RecipeText;
import org.waggle.driver.cli.option.SparkOptions;
import org.waggle.driver.compare.Arm;
import org.waggle.driver.compare.ArmResult;
import org.waggle.driver.files.ClusterResources;
import org.waggle.driver.job.JobRun;
import org.waggle.driver.metrics.MetricsLine;
import org.waggle.driver.progress.ProgressDisplay.Surface;
import org.waggle.driver.progress.RunConsole;
import org.waggle.driver.progress.Shell;
import org.waggle.driver.run.ArmRuns;
import org.waggle.driver.run.StoredPaths;
import org.waggle.driver.stage.StopSignal;

/** What {@code train}, {@code check} and {@code compare} do with a recipe that has a {@code job}. */
public final class JobLauncher {
    private final JobRecipes recipes = new JobRecipes(RecipeOptions.components());
    private final SparkOptions spark;
    private final Storage storage;

    public JobLauncher(SparkOptions spark) {
        this.spark = spark;
        this.storage = spark.storage();
    }

    /** Tries the user's code. */
    void validate(JobRecipe recipe) {
        JobRun.validate(recipe, spark.conf());
    }

    /** Parses a job's recipe with its overrides. */
    public JobRecipe read(RecipeText text, List<String> overrides) {
        return recipes.read(text.name(), text.text(), overrides);
    }

    /** Returns the resolved recipe, with secrets masked. */
    String check(RecipeText text, List<String> overrides) {
        JobRecipe recipe = read(text, overrides);
        validate(recipe);
        return RecipeSecrets.redact(text.name(), recipes.write(recipe));
    }

    /** Starts a run in a new folder, by default {@code runs/NAME}. */
    void start(RecipeText text, List<String> overrides, @Nullable String run, Duration grace) {
        JobRecipe recipe = read(text, overrides);
        RunFolder folder = folder(recipe, run);
        RunFolder.refuseTaken(storage, folder.root());
        validate(recipe);
        train(recipe, folder, grace, Lease::acquire);
    }

    /** Resumes the recipe's run if it exists, and starts it otherwise. */
    void startOrResume(RecipeText text, List<String> overrides, @Nullable String run, Duration grace) {
        JobRecipe recipe = read(text, overrides);
        RunFolder folder = folder(recipe, run);
        if (storage.exists(folder.recipe())) {
            requireSame(recipe, folder);
        } else {
            validate(recipe);
        }
        train(recipe, folder, grace, TrainCommand::inherited);
    }

    void resume(RunFolder folder, List<String> overrides, Duration grace) {
        if (!overrides.isEmpty()) {
            throw RunException.input(
                    "Invalid command: --resume uses the run's stored recipe (omit --set and settings)");
        }
        train(stored(folder), folder, grace, Lease::acquire);
    }

    /** Runs or resumes one arm of a comparison. */
    ArmResult arm(JavaSparkContext context, JobRecipe recipe, Arm arm, ArmRuns.Target target) {
        RunFolder folder = new RunFolder(new Path(target.root(), ArmRuns.name(arm, recipe.seed())));
        System.out.printf("arm %s, seed %d: %s%n", arm.name(), recipe.seed(), Storage.shown(folder.root()));
        List<MetricsLine> lines;
        try (Lease lease = Lease.acquire(storage, folder.lease())) {
            lines = run(context, recipe, folder, StopSignal.never(), lease);
        }
        return new ArmResult(
                arm.name(),
                recipe.seed(),
                ArmResult.curve(lines, target.metric(), line ->
                        (long) line.number(JobRun.EVALUATIONS).orElse(0)),
                lines.stream()
                                .mapToDouble(line -> line.number(JobRun.SECONDS).orElse(0))
                                .sum()
                        / 60,
                target.columns().stream()
                        .map(name -> ArmResult.column(lines, name))
                        .toList());
    }

    private RunFolder folder(JobRecipe recipe, @Nullable String run) {
        return new RunFolder(storage.qualified(run == null ? "runs/" + recipe.name() : run));
    }

    private JobRecipe stored(RunFolder folder) {
        RecipeText text = RecipeText.of(folder, storage);
        return recipes.stored(text.name(), text.text());
    }

    private void requireSame(JobRecipe recipe, RunFolder folder) {
        if (!stored(folder).equals(recipe)) {
            throw RunException.input(
                    "Cannot resume %s: its recipe differs from the one given (pass the same recipe, or choose"
                            + " another --run)",
                    Storage.shown(folder.root()));
        }
    }

    private void train(JobRecipe recipe, RunFolder folder, Duration grace, BiFunction<Storage, Path, Lease> leases) {
        String again = Shell.waggle("train", "--resume", Storage.shown(folder.root()));
        // It cancels no Spark job: only a finished step can be saved.
        StopSignal stop = new StopSignal(() -> {});
        try (StopNotice notice = new StopNotice("Resume with: " + again);
                JavaSparkContext context = spark.open(recipe.name());
                Lease lease = leases.apply(storage, folder.lease())) {
            Termination.during(stop, grace, () -> run(context, recipe, folder, stop, lease));
            notice.finished();
        }
    }

    private List<MetricsLine> run(
            JavaSparkContext context, JobRecipe recipe, RunFolder folder, StopSignal stop, Lease lease) {
        if (storage.exists(folder.recipe())) {
            requireSame(recipe, folder);
        } else {
            new ClusterResources(context).prepare(recipe);
            RunFolder.create(storage, folder.root());
            new StoredPaths(storage, folder).store(recipe);
            storage.replace(folder.recipe(), recipes.write(recipe).getBytes(StandardCharsets.UTF_8));
        }
        return new JobRun(context, recipe, folder, new RunConsole(System.out, Surface.detected()), stop).run(lease);
    }
}
