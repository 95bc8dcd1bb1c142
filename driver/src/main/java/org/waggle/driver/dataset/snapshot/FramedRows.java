package org.waggle.driver.dataset.snapshot;

import static org.apache.spark.sql.functions.col;
import static org.apache.spark.sql.functions.count_if;

import java.util.Collections;
import java.util.HashSet;
import java.util.Iterator;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.spark.api.java.function.MapPartitionsFunction;
import org.apache.spark.sql.Encoders;
import org.apache.spark.sql.Row;
import org.waggle.driver.dataset.format.Fingerprint;
import org.waggle.driver.dataset.format.RowMessages;
import org.waggle.driver.dataset.reader.ReadFailure;
import org.waggle.driver.dataset.reader.SmallBatches;
import org.waggle.driver.dataset.source.DataOrigin;
import org.waggle.driver.dataset.source.Source;
import org.waggle.driver.dataset.validation.Questions;
import org.waggle.driver.dataset.validation.RowValidator;
import org.waggle.executor.prompt.task.RowTask;

/** Finds out whether a dataset's problems are in its {@link RowMessages#frame frames}, before a few stock requests. */
record FramedRows(Snapshot snapshot, DataOrigin origin) {
    private static final Set<String> MAY_FRAME =
            Set.of(RowTask.MESSAGES, RowTask.SYSTEM, RowTask.CHAT, RowTask.TOOLS, RowTask.PROMPT_TOOLS, RowTask.CHOSEN);

    /** Returns whether the rows have few {@link Questions}, and more than twice as many frames. */
    boolean differByFrame() {
        RowTask settings = snapshot.settings();
        return mayFrame(settings)
                && ReadFailure.translating(
                        settings.path(), () -> SmallBatches.during(snapshot.session(), settings, this::counted));
    }

    static boolean mayFrame(RowTask settings) {
        return !Collections.disjoint(settings.columns().keySet(), MAY_FRAME);
    }

    private boolean counted() {
        Source source = snapshot.source(origin, true);
        RowValidator validator = snapshot.validator(source, origin, true, 1);
        MapPartitionsFunction<Row, Double> keys = rows -> keys(rows, validator);
        snapshot.spark().setJobDescription("data");
        Row counts = snapshot.sample()
                .from(source.rows())
                .mapPartitions(keys, Encoders.DOUBLE())
                .distinct()
                .agg(count_if(col("value").geq(0)), count_if(col("value").lt(0)))
                .first();
        return Questions.differByFrame(counts.getLong(0), counts.getLong(1));
    }

    /** The keys of frames are negative. Each task stops at many questions, whatever the partitions are. */
    private static Iterator<Double> keys(Iterator<Row> rows, RowValidator validator) {
        Set<Double> questions = new HashSet<>();
        Set<Double> frames = new HashSet<>();
        while (rows.hasNext() && questions.size() < Questions.MANY) {
            validator.asked(rows.next()).ifPresent(problem -> {
                questions.add(Questions.of(problem).share());
                if (frames.size() < 2 * Questions.MANY) {
                    frames.add(Fingerprint.of(RowMessages.frame(problem)).share() - 1);
                }
            });
        }
        return Stream.concat(questions.stream(), frames.stream()).iterator();
    }
}
