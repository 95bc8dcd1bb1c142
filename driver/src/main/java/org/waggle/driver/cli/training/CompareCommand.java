package org.waggle.driver.cli.training;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.spark.api.java.JavaSparkContext;
import org.jspecify.annotations.Nullable;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.Storage;
import org.waggle.driver.cli.option.RecipeOptions;
import org.waggle.driver.cli.option.SparkOptions;
import org.waggle.driver.observe.progress.Shell;
import org.waggle.driver.report.compare.ArmRunner;
import org.waggle.driver.report.compare.ArmsFile;
import org.waggle.driver.report.compare.Comparison;
import org.waggle.driver.report.compare.ComparisonReport;
import org.waggle.driver.run.arms.ArmRuns;
import org.waggle.driver.run.resolve.LazySpark;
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
public final class CompareCommand implements Runnable {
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
    public void run() {
        if (recipes.seed().isPresent()) {
            throw RunException.input("Invalid command: compare takes its seeds from %s (omit --seed)", arms);
        }
        ComparisonInput input = new ComparisonInput(arms, recipes.overrides());
        ArmsFile file = input.file();
        org.apache.hadoop.fs.Path root = spark.storage().qualified(run == null ? "runs/" + file.name() : run);
        try (LazySpark cluster = spark.lazily(file.name())) {
            Function<JavaSparkContext, ArmRunner> runner = Launcher.of(input.existingRecipes(), recipes, spark)
                    .arms(input, new ArmRuns.Target(root, file.metricName(), file.columns()), cluster);
            try (StopNotice notice = new StopNotice("Resume with: " + again());
                    JavaSparkContext context = cluster.context()) {
                write(new ComparisonReport(Comparison.run(file, runner.apply(context))), root, input.text());
                notice.finished();
            }
        }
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
}
