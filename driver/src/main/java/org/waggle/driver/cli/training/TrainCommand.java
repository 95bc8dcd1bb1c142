package org.waggle.driver.cli.training;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.spark.api.java.JavaSparkContext;
import org.jspecify.annotations.Nullable;
import org.waggle.common.checkpoint.Lease;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.FormerDefaults;
import org.waggle.common.recipe.RawRecipe;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.recipe.RecipeReader;
import org.waggle.common.recipe.StateReplicas;
import org.waggle.common.storage.Storage;
import org.waggle.driver.cli.option.RecipeOptions;
import org.waggle.driver.cli.option.RecipeText;
import org.waggle.driver.cli.option.SparkOptions;
import org.waggle.driver.progress.ProgressDisplay.Surface;
import org.waggle.driver.progress.RunConsole;
import org.waggle.driver.progress.Shell;
import org.waggle.driver.resolve.LazySpark;
import org.waggle.driver.resolve.RunResolutionContext;
import org.waggle.driver.run.LengthChange;
import org.waggle.driver.run.TrainingRun;
import org.waggle.driver.stage.StopSignal;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code waggle train}: starts or resumes a run. */
@Command(
        name = "train",
        description = {
            "Trains a model and writes checkpoints, metrics and rollouts to a run folder.",
            "--resume RUN resumes a stopped or killed run with bitwise identical results.",
            "--resume auto resumes from the latest checkpoint, or starts the run if there is",
            "none; use it for jobs that restart automatically."
        },
        footer = {
            "",
            "Examples:",
            "  waggle train recipes/arithmetic-grpo.yaml",
            "  waggle train --model SmolLM2-135M-Instruct --data sums.jsonl --reward math",
            "  waggle train --model DIR --data sums.jsonl --reward math --method dapo --lora",
            "  waggle train recipes/arithmetic-grpo.yaml --seed 2 --run runs/second",
            "  waggle train recipes/arithmetic-grpo.yaml --set phases.grpo.steps=10",
            "  waggle train --resume runs/second",
            "  waggle train recipes/arithmetic-grpo.yaml --resume auto"
        })
public final class TrainCommand implements Callable<Integer> {
    private static final String AUTO = "auto";

    @Mixin
    private RecipeOptions recipes = new RecipeOptions();

    @Mixin
    private SparkOptions spark = new SparkOptions();

    @Mixin
    private PartOptions parts = new PartOptions();

    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "RECIPE",
            description = "Recipe to run: a local file or a Hadoop URI.")
    private @Nullable String recipe;

    @Option(
            names = "--resume",
            paramLabel = "RUN|auto",
            description = "Resumes the run in this folder. With auto, resumes RECIPE's run if it exists and"
                    + " starts it otherwise.")
    private @Nullable String resume;

    @Option(
            names = "--run",
            paramLabel = "DIR",
            description = "Run folder (default: runs/NAME, with the recipe's name).")
    private @Nullable String run;

    @Option(
            names = "--grace",
            paramLabel = "TIME",
            defaultValue = "20s",
            converter = DurationConverter.class,
            description = "Grace period for saving a checkpoint after SIGTERM (default: ${DEFAULT-VALUE}).")
    private Duration grace = Duration.ZERO;

    @Override
    public Integer call() {
        String file = recipe;
        String folder = resume;
        boolean isNew = file != null || parts.areGiven();
        if (isNew && (folder == null || folder.equals(AUTO))) {
            begin(file, folder != null);
        } else if (!isNew && folder != null && !folder.equals(AUTO)) {
            goOn(folder);
        } else {
            throw RunException.input(
                    "Invalid command: train takes a RECIPE, or --model, --data and --reward, or --resume RUN"
                            + " (exactly one); --resume auto can be combined with a RECIPE");
        }
        return 0;
    }

    private void begin(@Nullable String file, boolean goesOn) {
        RunResolutionContext around = spark.surroundings();
        Storage storage = around.storage();
        RecipeText text = parts.recipe(file, storage);
        if (text.isJob()) {
            beginJob(text, goesOn);
            return;
        }
        List<String> overrides = parts.with(recipes.overrides(), storage);
        RawRecipe given = RecipeOptions.given(text, overrides, around);
        try (LazySpark cluster = spark.lazily(given.name())) {
            begin(cluster, text, overrides, given, goesOn);
        }
    }

    private void begin(LazySpark cluster, RecipeText text, List<String> overrides, RawRecipe given, boolean goesOn) {
        RunResolutionContext around = spark.surroundings(cluster);
        Storage storage = around.storage();
        RunFolder wanted = new RunFolder(storage.qualified(run == null ? "runs/" + given.name() : run));
        if (!goesOn) {
            Recipe read = RecipeOptions.tried(text, overrides, around);
            RunFolder folder = run == null && !given.isNamed() ? wanted.free(storage) : wanted;
            RunFolder.refuseTaken(storage, folder.root());
            train(cluster, read, context -> prepared(context, read, folder, given), folder, Lease::acquire);
            return;
        }
        // An unchanged recipe resumes on any machine with the defaults resolved at its first start.
        Recipe read = wanted.isOf(storage, first -> StateReplicas.equalOtherwise(first, given.text()))
                        || isStoredRecipe(wanted, given, around)
                ? recipes.stored(storage, wanted.recipe(), StateReplicas.overrides(given))
                : resuming(storage, wanted, RecipeOptions.tried(text, overrides, around));
        // Also checked before Spark starts, so that a different recipe fails fast.
        requireSame(storage, wanted, read);
        train(
                cluster,
                read,
                context -> {
                    requireSame(storage, wanted, read);
                    return storage.exists(wanted.recipe()) ? wanted : prepared(context, read, wanted, given);
                },
                wanted,
                TrainCommand::inherited);
    }

    private Recipe resuming(Storage storage, RunFolder folder, Recipe given) {
        return storage.exists(folder.recipe())
                ? FormerDefaults.resuming(
                        given,
                        recipes.stored(storage, folder.recipe()),
                        RecipeText.of(folder, storage).text(),
                        System.err::println)
                : given;
    }

    private void beginJob(RecipeText text, boolean goesOn) {
        JobLauncher jobs = new JobLauncher(spark);
        if (goesOn) {
            jobs.startOrResume(text, parts.forJob(recipes.overrides()), run, grace);
        } else {
            jobs.start(text, parts.forJob(recipes.overrides()), run, grace);
        }
    }

    /** A run's own recipe.yaml lacks the keys of later releases, which must not get today's defaults. */
    private static boolean isStoredRecipe(RunFolder folder, RawRecipe given, RunResolutionContext around) {
        if (!around.storage().exists(folder.recipe())) {
            return false;
        }
        String stored = new String(around.storage().read(folder.recipe()), StandardCharsets.UTF_8);
        RawRecipe own = RecipeOptions.given(new RecipeText(folder.recipe().toString(), stored), List.of(), around);
        return StateReplicas.equalOtherwise(own.text(), given.text());
    }

    private RunFolder prepared(JavaSparkContext context, Recipe read, RunFolder folder, RawRecipe given) {
        RunFolder made = TrainingRun.prepare(context, read, folder.root(), recipes.write(read));
        new Storage(context.hadoopConfiguration())
                .replace(made.given(), given.text().getBytes(StandardCharsets.UTF_8));
        return made;
    }

    /** Rejects a folder that holds a different recipe's run, whose results would be mistaken for this one's. */
    private void requireSame(Storage storage, RunFolder folder, Recipe read) {
        if (storage.exists(folder.recipe())
                && !StateReplicas.equalOtherwise(
                        recipes.write(recipes.stored(storage, folder.recipe()).connectedLike(read)),
                        recipes.write(read))) {
            throw RunException.input(
                    "Cannot resume %s: its recipe differs from the one given (pass the same recipe, or"
                            + " choose another --run)",
                    Storage.shown(folder.root()));
        }
    }

    private void goOn(String root) {
        List<String> changes = Stream.concat(recipes.overrides().stream(), parts.settings().stream())
                .toList();
        if (run != null || !changes.stream().allMatch(RecipeReader::appliesOnResume)) {
            throw RunException.input(
                    "Invalid command: --resume uses the run's stored recipe (omit --run, --set, --seed and settings other than --steps and --num-train-epochs)");
        }
        Storage storage = spark.storage();
        RunFolder opened = RunFolder.open(storage, storage.qualified(root));
        if (RecipeText.of(opened, storage).isJob()) {
            new JobLauncher(spark).resume(opened, changes, grace);
            return;
        }
        Recipe read = recipes.resumed(storage, opened.recipe(), changes);
        try (LazySpark cluster = spark.lazily(read.name())) {
            train(
                    cluster,
                    read,
                    any -> {
                        new LengthChange(storage, opened, RecipeOptions.components()).store(read);
                        return opened;
                    },
                    opened,
                    Lease::acquire);
        }
    }

    /** Acquires the write lease of a run folder. */
    @FunctionalInterface
    private interface LeaseTaking {
        Lease take(Storage storage, org.apache.hadoop.fs.Path folder);
    }

    static Lease inherited(Storage storage, org.apache.hadoop.fs.Path folder) {
        return Lease.inherit(storage, folder, reason -> System.out.println("waiting: " + reason), TrainCommand::pause);
    }

    private static void pause(Duration duration) {
        try {
            TimeUnit.MILLISECONDS.sleep(duration.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new RunException(FailureKind.INTERNAL, "Interrupted while waiting for another driver", e);
        }
    }

    /** Runs training. The folder is created only after Spark starts, so a failed start leaves no run behind. */
    private void train(
            LazySpark cluster,
            Recipe read,
            Function<JavaSparkContext, RunFolder> made,
            RunFolder folder,
            LeaseTaking lease) {
        String again = Shell.waggle("train", "--resume", Storage.shown(folder.root()));
        try (StopNotice notice = new StopNotice("Checkpoints are saved %s. Resume with: %s"
                        .formatted(read.checkpoints().every().phrase(), again));
                JavaSparkContext context = cluster.context()) {
            StopSignal stop = StopSignal.of(context);
            RunConsole screen = new RunConsole(System.out, Surface.detected());
            String summary = Termination.during(stop, grace, () -> {
                try (Lease held = lease.take(new Storage(context.hadoopConfiguration()), folder.lease())) {
                    return new TrainingRun(context, read, made.apply(context), screen, stop)
                            .run(held)
                            .summary();
                }
            });
            notice.finished();
            System.out.print(summary);
        }
    }
}
