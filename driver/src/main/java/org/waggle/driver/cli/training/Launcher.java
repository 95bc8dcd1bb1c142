package org.waggle.driver.cli.training;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Function;
import org.apache.spark.api.java.JavaSparkContext;
import org.jspecify.annotations.Nullable;
import org.waggle.common.checkpoint.Lease;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.recipe.resolve.JobRecipes;
import org.waggle.driver.cli.dryrun.DataCheck;
import org.waggle.driver.cli.option.RecipeOptions;
import org.waggle.driver.cli.option.RecipeText;
import org.waggle.driver.cli.option.SparkOptions;
import org.waggle.driver.observe.progress.ProgressDisplay.Surface;
import org.waggle.driver.observe.progress.RunConsole;
import org.waggle.driver.report.compare.ArmRunner;
import org.waggle.driver.run.arms.ArmRuns;
import org.waggle.driver.run.memory.estimate.RunMemory;
import org.waggle.driver.run.resolve.LazySpark;
import org.waggle.driver.train.context.StopSignal;

/**
 * The operations that commands perform differently for training runs and for jobs. The shared logic is in
 * {@link RunLifecycle}.
 *
 * @param <R> the type of a resolved recipe
 */
public sealed interface Launcher<R> permits TrainingLauncher, JobLauncher {
    /** Returns the console of this process's standard output. */
    static RunConsole console() {
        return new RunConsole(System.out, Surface.detected());
    }

    /**
     * Chooses the launcher for a command's recipes. A mix of training and job recipes gets the training launcher, which
     * rejects the jobs.
     */
    static Launcher<?> of(List<RecipeText> texts, RecipeOptions recipes, SparkOptions spark) {
        return !texts.isEmpty() && texts.stream().allMatch(text -> JobRecipes.isJob(text.name(), text.text()))
                ? new JobLauncher(recipes, spark)
                : new TrainingLauncher(recipes, spark);
    }

    /** Parses a recipe with the command's overrides, without opening its models, data or code. */
    Request<R> request(RecipeText text, PartOptions parts);

    /**
     * Reads a run's stored recipe with {@code PATH=VALUE} changes for {@code --resume RUN}. Rejects changes that a
     * resume cannot apply, and edited code that it would ignore.
     */
    R stored(RunFolder folder, List<String> changes);

    /**
     * Saves the recipe changes that {@link #stored} applied to the run folder. The caller must hold the run's lease.
     */
    default void storeChanges(JavaSparkContext context, RunFolder folder, List<String> changes) {}

    /** Returns a key in which the run in a folder differs from this recipe; empty if it was started with it. */
    Optional<String> difference(R recipe, RunFolder folder);

    /**
     * Rejects data or code that differ from those of a finished run, whose result would be mistaken for theirs.
     *
     * @param headline begins the error
     */
    void requireSameInputs(JavaSparkContext context, R recipe, RunFolder folder, String headline);

    /** Returns the run's name. */
    String name(R recipe);

    /** Returns what to print if the process is stopped, given the command that resumes the run. */
    String stopNotice(R recipe, String command);

    /** Creates the signal through which SIGTERM stops a run. */
    StopSignal stopSignal(JavaSparkContext context);

    /** Runs the steps after the latest checkpoint, and returns the closing summary, which may be empty. */
    String run(JavaSparkContext context, R recipe, RunFolder folder, StopSignal stop, Lease lease);

    /** Validates and prints a recipe for {@code waggle check}. */
    void check(RecipeText text, PartOptions parts, CheckOptions options);

    /** Resolves a recipe for {@code waggle doctor}. */
    Requirements requirements(RecipeText text, LazySpark cluster);

    /**
     * Validates all arms of {@code waggle compare}, and returns a function that creates the arm runner for a Spark
     * context.
     */
    Function<JavaSparkContext, ArmRunner> arms(ComparisonInput input, ArmRuns.Target target, LazySpark cluster);

    /** A recipe as the user gave it to {@code waggle train}. */
    interface Request<R> {
        /** Returns the run's name. */
        String name();

        /** Returns whether a new run moves on to NAME-2, NAME-3, … if its default folder is taken. */
        boolean takesFreeFolder();

        /** Resolves the recipe for a new run. */
        R resolve(LazySpark cluster);

        /** Resolves the recipe with the defaults of the existing run in a folder. */
        R resolveToResume(LazySpark cluster, RunFolder folder);

        /** Runs any checks of a new run that {@link #resolve} does not cover. Called before anything is written. */
        default void validate() {}

        /** Creates the folder of a new run. The caller holds the lease. */
        void create(JavaSparkContext context, R recipe, RunFolder folder);
    }

    /**
     * The options of {@code waggle check}.
     *
     * @param examplesFile receives the first {@code exampleCount} examples of each phase
     * @param episodes the number of trial episodes; empty for the default
     * @param extent how much of a large dataset is read
     */
    record CheckOptions(@Nullable Path examplesFile, int exampleCount, OptionalInt episodes, DataCheck.Extent extent) {}

    /**
     * What a run needs from its cluster.
     *
     * @param recipe the resolved recipe, which declares files and Python code
     * @param memory the estimate for its models; empty if it has none
     */
    record Requirements(Record recipe, Optional<RunMemory> memory) {}
}
