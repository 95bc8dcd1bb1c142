package org.waggle.driver.cli.hardware;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.apache.hadoop.fs.Path;
import org.jspecify.annotations.Nullable;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.storage.Storage;
import org.waggle.driver.cli.doctor.Doctor;
import org.waggle.driver.cli.doctor.Finding;
import org.waggle.driver.cli.option.RecipeOptions;
import org.waggle.driver.cli.option.RecipeText;
import org.waggle.driver.cli.option.SparkOptions;
import org.waggle.driver.cli.training.Launcher;
import org.waggle.driver.run.resolve.LazySpark;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code waggle doctor}: examines a cluster before a run. */
@Command(
        name = "doctor",
        description = {
            "Diagnoses a cluster's setup and suggests fixes.",
            "Checks versions, native libraries, GPUs, folders, clocks and shuffle. Trains",
            "tiny models on each GPU and compares the results with the CPU's. With a",
            "RECIPE, also checks its memory, files and Python imports on every executor."
        },
        footer = {
            "",
            "Exits with code 4 if a requirement is not met. Examples:",
            "  waggle doctor --master spark://host:7077",
            "  waggle doctor --master yarn recipes/arithmetic-grpo.yaml --run hdfs:///runs/a"
        })
public final class DoctorCommand implements Callable<Integer> {
    @Mixin
    private RecipeOptions recipes = new RecipeOptions();

    @Mixin
    private SparkOptions spark = new SparkOptions();

    @Parameters(index = "0", arity = "0..1", paramLabel = "RECIPE", description = "Recipe to check the cluster for.")
    private @Nullable String recipe;

    @Option(
            names = "--run",
            paramLabel = "DIR",
            description = "Run folder (default: runs/NAME, with the recipe's name).")
    private @Nullable String run;

    @Option(names = "--json", description = "Prints JSON instead of a table.")
    private boolean json;

    @Override
    public Integer call() {
        try (LazySpark cluster = spark.lazily("doctor")) {
            return examine(cluster);
        }
    }

    private int examine(LazySpark cluster) {
        Storage storage = spark.storage();
        Optional<Launcher.Requirements> needs = Optional.ofNullable(recipe)
                .map(source -> RecipeText.of(source, storage))
                .map(text -> Launcher.of(List.of(text), recipes, spark).requirements(text, cluster));
        Path parent =
                run == null ? storage.qualified("runs") : storage.qualified(run).getParent();
        List<Finding> findings = Doctor.examine(
                cluster.context(),
                parent,
                needs.map(Launcher.Requirements::recipe),
                needs.flatMap(Launcher.Requirements::memory),
                System.err::println);
        System.out.print(json ? json(findings) : table(findings));
        return findings.stream().anyMatch(it -> it.verdict() == Finding.Verdict.FAILED)
                ? FailureKind.RESOURCE.exitCode()
                : 0;
    }

    private static String table(List<Finding> findings) {
        StringBuilder lines = new StringBuilder();
        for (Finding finding : findings) {
            lines.append("%-8s%-10s %-24s %s%s%n"
                    .formatted(
                            finding.verdict().name().toLowerCase(Locale.ROOT),
                            finding.subject(),
                            finding.place(),
                            finding.found(),
                            finding.remedy().isEmpty() ? "" : " (" + finding.remedy() + ")"));
        }
        return lines.toString();
    }

    private static String json(List<Finding> findings) {
        ArrayNode all = JsonNodeFactory.instance.arrayNode();
        findings.forEach(finding -> all.addObject()
                .put("verdict", finding.verdict().name().toLowerCase(Locale.ROOT))
                .put("subject", finding.subject())
                .put("place", finding.place())
                .put("found", finding.found())
                .put("remedy", finding.remedy()));
        return all.toPrettyString() + System.lineSeparator();
    }
}
