package org.waggle.driver.cli.results;

import java.util.concurrent.Callable;
import org.apache.hadoop.fs.Path;
import org.apache.spark.sql.AnalysisException;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.Storage;
import org.waggle.driver.cli.option.SparkOptions;
import org.waggle.driver.spark.HadoopSettings;
import org.waggle.driver.spark.SparkSessions;
import org.waggle.driver.spark.files.DriverFiles;
import org.waggle.driver.train.store.OutputTable;
import org.waggle.driver.train.store.RolloutTable;
import org.waggle.executor.model.RunFolders;
import org.waggle.executor.prompt.task.RolloutPairs;
import org.waggle.executor.prompt.task.RolloutTurns;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import scala.Console;

/** {@code waggle rollouts}: SQL over every sample of a run. */
@Command(
        name = "rollouts",
        description = {
            "Queries the rollouts of a run with Spark SQL.",
            "The table rollouts has one row per completion; rollout_pairs has one per pair",
            "of completions of a problem, turns one per turn of an episode, and outputs one",
            "per image. Without SQL, prints the schema."
        },
        footer = {
            "",
            "Example:",
            "  waggle rollouts runs/arithmetic-grpo \\",
            "    \"SELECT step, avg(reward) FROM rollouts GROUP BY step ORDER BY step\""
        })
public final class RolloutsCommand implements Callable<Integer> {
    @Mixin
    private SparkOptions spark = new SparkOptions();

    @Parameters(index = "0", paramLabel = "RUN", description = "Run folder.")
    private String run = "";

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "SQL",
            defaultValue = "DESCRIBE rollouts",
            description = "Spark SQL query.")
    private String sql = "";

    @Option(
            names = "--limit",
            paramLabel = "N",
            defaultValue = "100",
            description = "Maximum number of rows to print (default: ${DEFAULT-VALUE}).")
    private int limit;

    @Option(
            names = "--width",
            paramLabel = "N",
            defaultValue = "60",
            description = "Maximum characters per cell; 0 prints whole values (default: ${DEFAULT-VALUE}).")
    private int width;

    @Override
    public Integer call() {
        String table = new RunFolders(spark.storage()).rollouts(run);
        boolean isBorrowed = SparkSessions.running().isPresent();
        SparkSession session = spark.sql("rollouts");
        try {
            // The views must not replace those of a calling application.
            return show(session.newSession(), table);
        } finally {
            if (!isBorrowed) {
                session.stop();
            }
        }
    }

    private int show(SparkSession session, String table) {
        try {
            DriverFiles files = DriverFiles.of(session);
            Storage storage = HadoopSettings.storage(session);
            Path root = new Path(table);
            session.sql(new RolloutTable(storage, files.readable(root)).query()).createOrReplaceTempView("rollouts");
            session.sql(RolloutPairs.sql("TABLE rollouts", sql)).createOrReplaceTempView("rollout_pairs");
            session.sql(RolloutTurns.SQL).createOrReplaceTempView("turns");
            Path outputs = files.readable(new Path(root.getParent(), OutputTable.NAME));
            session.sql(new OutputTable(new RolloutTable(storage, new Path(outputs.getParent(), root.getName())))
                            .query())
                    .createOrReplaceTempView(OutputTable.NAME);
            Dataset<Row> found = session.sql(sql);
            // Scala's Console caches System.out on first use.
            return Console.withOut(System.out, () -> {
                found.show(limit, width);
                return 0;
            });
        } catch (Exception e) {
            throw readable(e, table);
        }
    }

    /**
     * Converts a SQL analysis failure to an input error. Takes any {@code Exception}, because Spark throws checked
     * exceptions that it does not declare.
     */
    private static RuntimeException readable(Exception failure, String table) {
        if (failure instanceof AnalysisException) {
            String first = String.valueOf(failure.getMessage())
                    .lines()
                    .filter(line -> !line.isBlank())
                    .findFirst()
                    .orElse("invalid SQL syntax");
            return RunException.input("Cannot run the query over %s: %s", table, first);
        }
        return failure instanceof RuntimeException runtime ? runtime : new IllegalStateException(failure);
    }
}
