package org.waggle.driver.cli.training;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.spark.api.java.JavaSparkContext;
import org.jspecify.annotations.Nullable;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.DeferredRecipeError;
import org.waggle.common.recipe.JobRecipe;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.recipe.RecipeReader;
import org.waggle.common.storage.Storage;
import org.waggle.driver.cli.option.RecipeOptions;
import org.waggle.driver.cli.option.RecipeText;
import org.waggle.driver.cli.option.SparkOptions;
import org.waggle.driver.compare.Arm;
import org.waggle.driver.compare.ArmRunner;
import org.waggle.driver.compare.ArmsFile;
import org.waggle.driver.compare.Comparison;
import org.waggle.driver.compare.ComparisonReport;
import org.waggle.driver.phase.StepMetrics;
import org.waggle.driver.progress.ProgressDisplay.Surface;
import org.waggle.driver.progress.RunConsole;
import org.waggle.driver.progress.Shell;
import org.waggle.driver.resolve.LazySpark;
import org.waggle.driver.run.ArmRuns;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code waggle compare}: runs recipes against each other, several seeds each. */
@Command(
        name = "compare",
        description = {
            "Trains and compares several recipes or variants (arms) over several seeds.",
            "Writes a report with means, standard errors and learning curves. Initial phases",
            "that arms have in common run once per seed. Run the same command again to",
            "resume."
        },
        footer = {"", "Example: waggle compare recipes/arms/arithmetic.yaml"})
public final class CompareCommand implements Callable<Integer> {
    @Mixin
    private RecipeOptions recipes = new RecipeOptions();

    @Mixin
    private SparkOptions spark = new SparkOptions();

    @Parameters(index = "0", paramLabel = "ARMS", description = "YAML file that lists the arms and seeds.")
    private Path arms = Path.of("");

    @Option(
            names = "--run",
            paramLabel = "DIR",
            description = "Output folder (default: runs/NAME, with the name in the arms file).")
    private @Nullable String run;

    @Override
    public Integer call() {
        if (recipes.seed().isPresent()) {
            throw RunException.input("Invalid command: compare takes its seeds from %s (omit --seed)", arms);
        }
        String text = RecipeOptions.text(arms);
        Storage storage = spark.storage();
        RecipeReader reader = new RecipeReader(RecipeOptions.components());
        ArmsFile given = reader.read(ArmsFile.class, arms.toString(), text, read -> Optional.empty());
        org.apache.hadoop.fs.Path root = storage.qualified(run == null ? "runs/" + given.name() : run);
        if (given.arms().stream()
                .allMatch(arm -> Files.isRegularFile(file(arm)) && text(arm).isJob())) {
            compareJobs(given, root, text);
            return 0;
        }
        try (LazySpark cluster = spark.lazily(given.name())) {
            ArmRecipes read = new ArmRecipes(
                    recipes, spark.surroundings(cluster), new org.apache.hadoop.fs.Path(root, "recipes"));
            ArmsFile file = reader.read(ArmsFile.class, arms.toString(), text, it -> objection(it, read));
            compare(cluster, file, read, root, text);
        }
        return 0;
    }

    private void compare(
            LazySpark cluster, ArmsFile file, ArmRecipes read, org.apache.hadoop.fs.Path root, String text) {
        try (StopNotice notice = new StopNotice("Resume with: " + again());
                JavaSparkContext context = cluster.context()) {
            read.keep();
            ArmRuns runner = new ArmRuns(
                    context,
                    new ArmRuns.Target(root, file.metricName(), file.columns()),
                    read,
                    recipes.writer(),
                    new RunConsole(System.out, Surface.detected()));
            write(new ComparisonReport(Comparison.run(file, runner)), root, text);
            notice.finished();
        }
    }

    private void compareJobs(ArmsFile file, org.apache.hadoop.fs.Path root, String text) {
        JobLauncher jobs = new JobLauncher(spark);
        BiFunction<Arm, Long, JobRecipe> recipe = (arm, seed) -> jobs.read(text(arm), overrides(arm, seed));
        file.arms().forEach(arm -> jobs.validate(recipe.apply(arm, file.seeds().get(0))));
        ArmRuns.Target target = new ArmRuns.Target(root, file.metricName(), file.columns());
        try (StopNotice notice = new StopNotice("Resume with: " + again());
                JavaSparkContext context = spark.open(file.name())) {
            ArmRunner runner = (arm, seed) -> jobs.arm(context, recipe.apply(arm, seed), arm, target);
            write(new ComparisonReport(Comparison.run(file, runner)), root, text);
            notice.finished();
        }
    }

    /** Returns the error of the first arm that can't run. An invalid recipe throws its own error when read. */
    private Optional<DeferredRecipeError> objection(ArmsFile file, ArmRecipes read) {
        return file.arms().stream()
                .map(arm -> Files.isRegularFile(file(arm))
                        ? unmeasured(file, arm, read)
                        : Optional.of(new DeferredRecipeError(
                                "arms.%s.recipe".formatted(arm.name()),
                                "Cannot read recipe %s: there is no such file".formatted(file(arm)))))
                .flatMap(Optional::stream)
                .findFirst();
    }

    private Optional<DeferredRecipeError> unmeasured(ArmsFile file, Arm arm, ArmRecipes read) {
        for (long seed : file.seeds()) {
            Recipe recipe = read.read(ArmRuns.name(arm, seed), text(arm), overrides(arm, seed));
            List<String> measured = measured(recipe);
            if (!measured.contains(file.metric())) {
                return Optional.of(new DeferredRecipeError(
                        "metric",
                        "Invalid metric: %s (must be one of %s, which arm %s measures)"
                                .formatted(file.metric(), measured, arm.name())));
            }
        }
        return Optional.empty();
    }

    private static List<String> measured(Recipe recipe) {
        Stream<String> ofPairs = recipe.phases().stream()
                .filter(phase -> !phase.trains() && phase.sampling().isEmpty())
                .flatMap(phase -> recipe.of(phase).rewards().keySet().stream())
                .map(reward -> StepMetrics.PAIR_ACCURACY + reward);
        return Stream.concat(recipe.evaluatorMetrics().stream(), ofPairs)
                .distinct()
                .toList();
    }

    private String again() {
        Stream<String> folder = run == null ? Stream.of() : Stream.of("--run", run);
        Stream<String> overrides = recipes.overrides().stream().flatMap(each -> Stream.of("--set", each));
        return Shell.waggle(Stream.of(Stream.of("compare", arms.toString()), folder, overrides)
                .flatMap(Function.identity())
                .toArray(String[]::new));
    }

    private void write(ComparisonReport report, org.apache.hadoop.fs.Path root, String text) {
        Storage storage = spark.storage();
        put(storage, root, "comparison.md", report.markdown());
        put(storage, root, "comparison.json", report.json());
        put(storage, root, "report.html", report.html(text));
        System.out.println();
        System.out.print(report.markdown());
        System.out.println("\nreport  " + Storage.shown(root) + "/report.html");
    }

    private static void put(Storage storage, org.apache.hadoop.fs.Path root, String name, String text) {
        storage.replace(new org.apache.hadoop.fs.Path(root, name), text.getBytes(StandardCharsets.UTF_8));
    }

    private RecipeText text(Arm arm) {
        return new RecipeText(file(arm).toString(), RecipeOptions.text(file(arm)));
    }

    private Path file(Arm arm) {
        return arms.resolveSibling(arm.recipe());
    }

    private List<String> overrides(Arm arm, long seed) {
        List<String> overrides = new ArrayList<>(arm.set());
        overrides.addAll(recipes.overrides());
        overrides.add("seed=" + seed);
        return overrides;
    }
}
