package org.waggle.driver.cli.evaluation;

import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.jspecify.annotations.Nullable;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.Json;
import org.waggle.common.storage.Storage;
import org.waggle.driver.run.resolve.LazySpark;
import org.waggle.driver.spark.HadoopSettings;
import org.waggle.driver.spark.files.CountedParquet;
import org.waggle.driver.spark.files.DriverFiles;
import org.waggle.driver.table.Contender;
import org.waggle.driver.table.EvaluatedTable;
import org.waggle.driver.table.FileRows;
import org.waggle.driver.table.TableComparison;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParseResult;

/** The options of {@code evaluate --data}. */
final class DataOptions {
    private static final Set<String> OWN = Set.of("--data", "--label-col", "--input-col", "--by", "--out");

    /** The options that only the command's other forms have a use for. */
    private static final Set<String> FOREIGN = Set.of(
            "--task",
            "--recipe",
            "--set",
            "--seed",
            "--ranked",
            "--fool",
            "--environment",
            "--sampler",
            "--sampler-reward",
            "--samples",
            "--k",
            "--problems",
            "--channel",
            "--threshold",
            "--answer",
            "--chat",
            "--temperature",
            "--top-k",
            "--top-p",
            "--min-p",
            "--timeout",
            "--allow-warnings");

    @Option(
            names = "--data",
            paramLabel = "PATH",
            description = "Rows to evaluate and compare the models on, greedily: a file, a folder or a glob pattern.")
    private @Nullable String data;

    @Option(
            names = "--label-col",
            paramLabel = "COLUMN",
            defaultValue = "",
            description = "With --data: the labels (default: those that the models have learned).")
    private String label = "";

    @Option(
            names = "--input-col",
            paramLabel = "COLUMN",
            defaultValue = "",
            description = "With --data: the prompts (default: the column of training, else inferred).")
    private String input = "";

    @Option(
            names = "--by",
            paramLabel = "COLUMN",
            split = ",",
            description = "With --data: columns whose values are reported as slices.")
    private List<String> by = List.of();

    @Option(
            names = "--out",
            paramLabel = "DIR",
            description = "With --data: a new folder for the rows with their predictions and scores, as Parquet.")
    private @Nullable String out;

    boolean isGiven() {
        return data != null;
    }

    /** Refuses an option that would have no effect. */
    void requireFitting(ParseResult parsed) {
        for (OptionSpec option : parsed.matchedOptions()) {
            String name = option.longestName();
            if ((isGiven() ? FOREIGN : OWN).contains(name)) {
                throw RunException.input("Invalid %s: it %s --data", name, isGiven() ? "does not go with" : "needs");
            }
        }
    }

    /** Evaluates the models, writes the rows if asked to, and returns the report or its JSON. */
    String evaluate(List<Contender> models, TaskOptions task, LazySpark lazy, Storage storage) {
        if (out != null && storage.exists(storage.qualified(out))) {
            throw RunException.input("Cannot write %s: it exists (choose another --out)", out);
        }
        int cores = lazy.context().defaultParallelism();
        Dataset<Row> rows = new FileRows(
                        SparkSession.builder().getOrCreate(), Objects.requireNonNull(data), FileRows.Splits.EVALUATED)
                .all();
        // A test set is usually one small file, which would occupy one core.
        Dataset<Row> spread = rows.javaRDD().getNumPartitions() < cores ? rows.repartition(cores) : rows;
        EvaluatedTable result =
                new TableComparison(task.rewardYaml(), label, input, by, task.system()).of(models, spread);
        if (out != null) {
            try (DriverFiles.Writable folder = new DriverFiles(lazy.context()).writable(storage.qualified(out))) {
                new CountedParquet(HadoopSettings.storage(lazy.context()), folder.path()).write(result.rows());
            }
        }
        return (task.json() ? Json.tree(result.scorecard()).toPrettyString() : result) + System.lineSeparator();
    }
}
