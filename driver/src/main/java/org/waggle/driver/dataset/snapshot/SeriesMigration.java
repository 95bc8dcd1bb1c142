package org.waggle.driver.dataset.snapshot;

import java.io.Serializable;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.hadoop.fs.Path;
import org.apache.spark.api.java.function.MapFunction;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Encoders;
import org.apache.spark.sql.Row;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Split;
import org.waggle.driver.dataset.format.Fingerprint;
import org.waggle.driver.dataset.incremental.ContentCounts;
import org.waggle.driver.dataset.incremental.RowKeys;
import org.waggle.driver.dataset.incremental.RowValue;
import org.waggle.driver.dataset.incremental.Watermark;
import org.waggle.driver.dataset.source.DataOrigin;
import org.waggle.driver.dataset.source.Source;
import org.waggle.driver.dataset.validation.RowValidator;
import org.waggle.driver.dataset.validation.ValidatedRows;
import org.waggle.executor.prompt.task.RowTask;

/**
 * Finds the rows that a series of an earlier release has seen. Its watermarks also cover the rows that it skipped as
 * late, so the snapshots of its runs decide. A watermark stands in only for the runs that were pruned.
 *
 * @param snapshot reads the rows as the next run does
 * @param kept the data folders of the latest runs, oldest first
 * @param isPruned whether there were runs before those
 */
public record SeriesMigration(Snapshot snapshot, RowKeys keys, List<Path> kept, boolean isPruned) {
    /** The values of a problem that tell two rows with the same question apart. */
    private static final List<String> TARGETS =
            List.of(RowTask.COMPLETION, RowTask.CHOSEN, RowTask.REJECTED, RowTask.LABEL);

    private interface Identity extends Function<Problem, String>, Serializable {}

    /** Counts the rows of some data that those runs have seen. */
    public ContentCounts seen(DataOrigin all) {
        // A row may have moved past the watermark in a compaction. Those releases stored one copy of a repeated row.
        ContentCounts moved = stored(all, SeriesMigration::example).distinct();
        // Below the watermark the question suffices, since today's rules may read an answer otherwise.
        ContentCounts seen = below(kept.get(kept.size() - 1), all)
                .map(rows -> moved.or(stored(rows, Problem::id)))
                .orElse(moved);
        return below(kept.get(0), all)
                .filter(any -> isPruned)
                .map(rows -> seen.or(ContentCounts.of(snapshot.source(rows, true), keys)))
                .orElse(seen);
    }

    private Optional<DataOrigin> below(Path data, DataOrigin all) {
        return Watermark.of(snapshot.storage(), data).flatMap(watermark -> watermark.below(all));
    }

    /** Counts those of some rows whose problem is in one of the snapshots. */
    private ContentCounts stored(DataOrigin rows, Identity identity) {
        List<String> files = kept.stream()
                .flatMap(data -> Stream.of(Split.values())
                        .flatMap(split -> StoredProblems.files(snapshot.storage(), data, split).stream()))
                .toList();
        MapFunction<Row, String> ofStored = row -> identity.apply(ValidatedRows.problem(row));
        Dataset<String> known = StoredProblems.rows(snapshot.session(), files).map(ofStored, Encoders.STRING());
        Source source = snapshot.source(rows, true);
        RowValidator validator = snapshot.validator(source, rows, true, 1);
        RowValue ofRaw = row -> validator.problem(row).map(identity).orElse("");
        return ContentCounts.of(source.only(own -> ofRaw.among(own, known)), keys);
    }

    private static String example(Problem problem) {
        Stream<String> targets = TARGETS.stream().map(role -> problem.extra().getOrDefault(role, ""));
        return Fingerprint.of(Stream.concat(Stream.of(problem.id(), problem.answer()), targets)
                        .collect(Collectors.joining("\n")))
                .name();
    }
}
