package org.waggle.driver.cli.training;

import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.spark.api.java.JavaSparkContext;
import org.jspecify.annotations.Nullable;
import org.waggle.common.checkpoint.Lease;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.checkpoint.SeriesFolder;
import org.waggle.common.checkpoint.StoredRun;
import org.waggle.common.recipe.RawRecipe;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.storage.Storage;
import org.waggle.driver.cli.option.RecipeOptions;
import org.waggle.driver.cli.option.RecipeText;
import org.waggle.driver.cli.option.SparkOptions;
import org.waggle.driver.observe.progress.RunConsole;
import org.waggle.driver.run.resolve.LazySpark;
import org.waggle.driver.run.resolve.LongReplies;
import org.waggle.driver.run.resolve.TrainingRecipes;
import org.waggle.driver.run.series.RecipeTexts;
import org.waggle.driver.run.series.Series;
import org.waggle.driver.run.series.SeriesFailure;
import org.waggle.driver.run.series.SeriesResult;
import org.waggle.driver.spark.HadoopSettings;
import org.waggle.driver.train.context.StopSignal;
import org.waggle.driver.train.context.Termination;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code waggle scheduled}: trains the next run of a series. */
@Command(
        name = "scheduled",
        description = {
            "Trains the next run of a series on the rows that it has not seen.",
            "Continues from the series' model, evaluates the result, and promotes it unless",
            "it has regressed. Run the same command again to resume an interrupted run."
        },
        footer = {
            "",
            "Exit codes: 0 promoted, 10 not promoted, 99 nothing to do; others are failures.",
            "",
            "Example, for cron:",
            "  waggle scheduled recipes/nightly.yaml --series hdfs:///series/nightly"
        })
public final class ScheduledCommand implements Callable<Integer> {
    @Mixin
    private RecipeOptions recipes = new RecipeOptions();

    @Mixin
    private SparkOptions spark = new SparkOptions();

    @Parameters(
            index = "0",
            paramLabel = "RECIPE",
            description = "Recipe with scheduled: series; a local file or a Hadoop URI.")
    private String recipe = "";

    @Option(
            names = "--series",
            paramLabel = "DIR",
            description = "Series folder (default: runs/NAME, with the recipe's name).")
    private @Nullable String series;

    @Option(
            names = "--always-zero",
            description = {
                "Exits with code 0 for 'no better' and 'nothing to do', for schedulers that treat any"
                        + " other code as a failure.",
                "outcome.json records the result."
            })
    private boolean alwaysZero;

    @Mixin
    private GraceOption grace = new GraceOption();

    private @Nullable SettingOptions strictness;

    @Spec
    void addStrictness(CommandSpec command) {
        strictness = new SettingOptions(
                command, setting -> setting.keys().stream().anyMatch(key -> key.startsWith("warnings.")));
        strictness.register();
    }

    private List<String> overrides() {
        return Stream.concat(Objects.requireNonNull(strictness).overrides().stream(), recipes.overrides().stream())
                .toList();
    }

    @Override
    public Integer call() {
        RecipeText text = reading(() -> RecipeText.of(recipe, spark.storage()));
        RawRecipe given = reading(() -> RecipeOptions.readRaw(text, overrides(), spark.resolutionContext()));
        try (LazySpark cluster = spark.lazily(given.name())) {
            RunConsole console = Launcher.console();
            TrainingRecipes reader =
                    new TrainingRecipes(spark.resolutionContext(cluster), warning -> console.record(warning, 0));
            Optional<RunFolder> last = reading(() -> latestRun(folder(given.name())));
            Recipe read = reading(() -> last.map(latest -> new StoredRun(spark.storage(), latest).begun(true, console))
                    .map(begun -> reader.readToContinue(text.name(), text.text(), overrides(), begun))
                    .orElseGet(() -> reader.readIfItFits(
                            text.name(), text.text(), overrides(), run -> spark.requireGpu(cluster, run))));
            // Later runs keep the lengths of the first, like its other values.
            LongReplies replies =
                    last.isEmpty() ? reader.longReplies(text.name(), text.text(), overrides()) : LongReplies.IGNORED;
            return run(cluster, read, new RecipeTexts(given.text(), recipes::write, replies), console);
        }
    }

    private SeriesFolder folder(String name) {
        return new SeriesFolder(spark.storage().qualified(series == null ? "runs/" + name : series));
    }

    private Optional<RunFolder> latestRun(SeriesFolder folder) {
        Storage storage = spark.storage();
        return folder.runs(storage).stream()
                .filter(number -> storage.exists(folder.run(number).recipe()))
                .max(Comparator.naturalOrder())
                .map(folder::run);
    }

    /** Reading a recipe also reads its data, so it can fail in a series that has worked for months. */
    private <T> T reading(Supplier<T> step) {
        try {
            return step.get();
        } catch (RuntimeException e) {
            if (series != null) {
                Storage storage = spark.storage();
                new SeriesFailure(storage, new SeriesFolder(storage.qualified(series)), e).recordWithoutRecipe();
            }
            throw e;
        }
    }

    private int run(LazySpark cluster, Recipe read, RecipeTexts texts, RunConsole console) {
        // Validate the series settings before anything is created.
        RecipeTexts.settings(read);
        SeriesFolder folder = folder(read.name());
        try (StopNotice notice = new StopNotice("Run the same command again to resume.");
                JavaSparkContext context = cluster.context()) {
            Series runs = new Series(context, folder, read, texts, console);
            SeriesResult outcome =
                    Termination.during(new StopSignal(runs::stop), grace.period(), () -> next(context, runs, folder));
            notice.finished();
            System.out.println(outcome.text());
            return alwaysZero ? 0 : outcome.verdict().exitCode();
        }
    }

    private static SeriesResult next(JavaSparkContext context, Series runs, SeriesFolder folder) {
        try (Lease held = RunLifecycle.awaitLease(HadoopSettings.storage(context), folder.lease())) {
            return runs.next(Instant.now(), held, RunLifecycle::awaitLease);
        }
    }
}
