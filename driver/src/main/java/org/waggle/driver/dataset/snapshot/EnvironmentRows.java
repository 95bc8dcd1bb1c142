package org.waggle.driver.dataset.snapshot;

import java.util.Spliterators;
import java.util.stream.StreamSupport;
import org.apache.spark.api.java.function.MapPartitionsFunction;
import org.apache.spark.sql.Encoders;
import org.apache.spark.sql.Row;
import org.jspecify.annotations.Nullable;
import org.waggle.common.spi.Environment;
import org.waggle.driver.dataset.format.Fingerprint;
import org.waggle.driver.dataset.source.DataOrigin;
import org.waggle.driver.dataset.source.Source;
import org.waggle.driver.dataset.validation.ProblemKeys;
import org.waggle.driver.dataset.validation.RowValidator;

/** Finds out whether anything but ids tells the rows of an environment apart. */
final class EnvironmentRows {
    private @Nullable ProblemKeys found;

    /** All training data decide, once, so that the held-out sets and each run of a series get the same keys. */
    ProblemKeys keys(Snapshot snapshot) {
        if (found == null) {
            Environment environment = snapshot.required().consumers().environment();
            ProblemKeys keys = new ProblemKeys(snapshot.settings(), environment);
            found = environment.buildsProblems() && areAlike(snapshot, keys) ? keys.ofAlikeRows() : keys;
        }
        return found;
    }

    /** Each task stops at its second problem. */
    private static boolean areAlike(Snapshot snapshot, ProblemKeys keys) {
        DataOrigin all = snapshot.origins().all(snapshot.settings());
        Source source = snapshot.source(all, false);
        RowValidator validator = snapshot.validator(source, all, false, 1, keys);
        MapPartitionsFunction<Row, Double> firstTwo =
                rows -> StreamSupport.stream(Spliterators.spliteratorUnknownSize(rows, 0), false)
                        .flatMap(row -> validator.asked(row).stream())
                        .map(problem -> Fingerprint.of(problem.id()).share())
                        .distinct()
                        .limit(2)
                        .iterator();
        snapshot.spark().setJobDescription("data");
        return source.rows().mapPartitions(firstTwo, Encoders.DOUBLE()).collectAsList().stream()
                        .distinct()
                        .count()
                < 2;
    }
}
