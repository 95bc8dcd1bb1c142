package org.waggle.driver.dataset.snapshot;

import static org.apache.spark.sql.functions.col;
import static org.apache.spark.sql.functions.max;
import static org.apache.spark.sql.functions.min;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.hadoop.fs.Path;
import org.apache.spark.api.java.function.FlatMapFunction;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Encoders;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.RowFactory;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.types.StructType;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Split;
import org.waggle.driver.dataset.format.Fingerprint;
import org.waggle.driver.dataset.format.RowMessages;
import org.waggle.driver.dataset.validation.Questions;
import org.waggle.driver.dataset.validation.ValidatedRows;
import org.waggle.driver.spark.HadoopSettings;
import org.waggle.driver.spark.files.DriverFiles;

/** The questions in the training split of some snapshots, as a table to join with. */
public final class TrainedQuestions {
    /** The table's only column. */
    public static final String KEY = "waggle_trained";

    private static final String VARIANT = "variant";

    private TrainedQuestions() {}

    /** Returns a problem's key. One dataset may hold a question as text, and another as a user's message. */
    public static String key(Problem problem) {
        return ValidatedRows.question(RowMessages.asTextIfLone(problem)).name();
    }

    /** Returns each {@link #key} once; empty if none of the folders has training rows. */
    public static Optional<Dataset<Row>> of(SparkSession spark, List<Path> snapshots) {
        List<String> files = snapshots.stream()
                .filter(HadoopSettings.storage(spark)::exists)
                .map(DriverFiles.of(spark)::readable)
                .flatMap(folder -> PreviousHeldOut.files(HadoopSettings.storage(spark), folder, Split.TRAIN).stream())
                .toList();
        if (files.isEmpty()) {
            return Optional.empty();
        }
        // A table of texts asks what a conversation asked after its system message.
        FlatMapFunction<Row, Row> keyed = row -> {
            Problem problem = ValidatedRows.problem(row);
            return Stream.of(key(problem), Questions.of(problem).name())
                    .distinct()
                    .map(key -> RowFactory.create(key, variant(problem)))
                    .iterator();
        };
        return Optional.of(PreviousHeldOut.rows(spark, files, 1)
                .flatMap(keyed, Encoders.row(new StructType().add(KEY, "string").add(VARIANT, "string")))
                .groupBy(KEY)
                .agg(min(VARIANT)
                        .equalTo(max(VARIANT))
                        .or(min(VARIANT).equalTo(""))
                        .as("identifies"))
                .where(col("identifies"))
                .select(KEY));
    }

    /**
     * Returns the id of a problem that is told apart by more than its prompt, and else the empty string. If an
     * environment's problems share a prompt, that prompt does not show which of them a row is.
     */
    private static String variant(Problem problem) {
        String prompt =
                problem.chat().isEmpty() ? problem.prompt() : problem.chat().json();
        return problem.id().equals(Fingerprint.question(prompt).name()) ? "" : problem.id();
    }
}
