package org.waggle.service.run;

import java.util.List;
import java.util.stream.Stream;
import org.apache.hadoop.fs.Path;
import org.apache.spark.SparkConf;
import org.apache.spark.sql.SparkSession;
import org.waggle.common.storage.Json;
import org.waggle.common.storage.Storage;
import org.waggle.driver.spark.SessionVariables;
import org.waggle.driver.spark.SparkTypes;
import scala.Tuple2;

/**
 * What a server keeps about a run, in the run's folder. It has no values of a session's settings, which may be secrets.
 *
 * @param submitted in epoch milliseconds
 * @param message the closing summary or the error of a run that has ended
 * @param needs what only a client can give the run, in words; without any, a restarted server resumes it
 * @param overrides those that it is resumed with
 * @param restarts the step that it had reached at each restart of the server
 */
record Submission(
        RunState state,
        long submitted,
        String message,
        List<String> needs,
        List<String> overrides,
        List<Integer> restarts) {
    /** A folder may hold only hidden files before its run starts. */
    private static final String FILE = ".submission.json";

    static Submission of(SparkSession spark, Order order) {
        SparkConf server = spark.sparkContext().getConf();
        Stream<String> settings = SparkTypes.list(spark.conf().getAll()).stream()
                .filter(setting -> !setting._2().equals(server.get(setting._1(), null)))
                .map(Tuple2::_1)
                .filter(key -> key.startsWith(SessionVariables.PREFIX) || !key.startsWith("spark."))
                .sorted()
                .map(key -> "the setting " + key);
        return new Submission(
                RunState.PREPARING,
                System.currentTimeMillis(),
                "",
                Stream.concat(order.needsClient() ? Stream.of("its script") : Stream.empty(), settings)
                        .toList(),
                order.kind() == Order.Kind.TRAIN ? List.of() : order.overrides(),
                List.of());
    }

    static boolean isIn(Storage storage, Path folder) {
        return storage.exists(new Path(folder, FILE));
    }

    static Submission read(Storage storage, Path folder) {
        Path file = new Path(folder, FILE);
        return Storage.reading(file, () -> Json.as(Json.parse(storage.read(file)), Submission.class));
    }

    void write(Storage storage, Path folder) {
        storage.makeFolder(folder);
        storage.replace(new Path(folder, FILE), Json.page(this));
    }

    Submission in(RunState next, String text) {
        return new Submission(next, submitted, text, needs, overrides, restarts);
    }

    /** Only a run that was training can have brought the server down. */
    Submission restartedAt(int step) {
        List<Integer> all = state == RunState.RUNNING
                ? Stream.concat(restarts.stream(), Stream.of(step)).toList()
                : restarts;
        return new Submission(RunState.QUEUED, submitted, message, needs, overrides, all);
    }

    /** Says how the run goes on once its server has been restarted. */
    String afterRestart(Path folder) {
        if (needs.isEmpty()) {
            return "It resumes its runs when it starts again; attach to this one from a new session";
        }
        return "The run needs %s, so a client must continue it: with waggle.resume(\"%s\"), or by running its waggle.trl script again, with resume_from_checkpoint=True if a step has ended"
                .formatted(String.join(" and ", needs), Storage.shown(folder));
    }
}
