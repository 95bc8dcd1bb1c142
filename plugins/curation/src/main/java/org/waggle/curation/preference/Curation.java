package org.waggle.curation.preference;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.apache.spark.sql.functions.col;
import static org.apache.spark.sql.functions.expr;
import static org.apache.spark.sql.functions.monotonically_increasing_id;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.hadoop.fs.Path;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Encoders;
import org.apache.spark.sql.Row;
import org.apache.spark.storage.StorageLevel;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.SerializableStorage;
import org.waggle.common.storage.Storage;
import org.waggle.curation.preference.CurationSummary.Count;
import org.waggle.driver.dataset.format.PairColumns;
import org.waggle.driver.dataset.reader.ReadFailure;
import org.waggle.driver.spark.HadoopSettings;
import org.waggle.driver.spark.files.DriverFiles;
import org.waggle.executor.prompt.task.RowTask;

/**
 * Curates a preference dataset: validates all rows, scores them once, and writes each to {@code kept} or
 * {@code dropped} in its original order. {@code summary.json} is written last. Of these rows, the driver sees only
 * those to review. The lines do not depend on the number of partitions.
 *
 * @param flips whether a contradicted pair is flipped, and not dropped
 * @param review most pairs to write for people to label; 0 for none
 * @param out the output folder
 */
public record Curation(RowTask data, Criteria criteria, boolean flips, int review, Path out) {
    private static final String SUMMARY = "summary.json";
    private static final String POSITION = "position";

    public Curation {
        if (!data.hasPreferences()) {
            throw RunException.input(
                    "Cannot curate data %s: it has no preference pairs (columns chosen and rejected)", data.path());
        }
    }

    /**
     * Runs the job.
     *
     * @param timeoutSeconds time that a reward may take for a pair, unless it calls a model
     * @throws RunException if the output folder is not empty, a row is invalid, or no pair could be scored
     */
    public CurationSummary run(JavaSparkContext spark, int timeoutSeconds) {
        Storage storage = HadoopSettings.storage(spark);
        if (!storage.list(out).isEmpty()) {
            throw RunException.input(
                    "Cannot write to %s: it is not empty (remove it, or choose another --out)", Storage.shown(out));
        }
        spark.setJobDescription("curate");
        CurationRewards rewards = CurationRewards.of(criteria, spark, timeoutSeconds);
        try (VerifiedBroadcast verified =
                VerifiedBroadcast.of(spark, criteria.verified(), rewards.readConversations())) {
            Dataset<Row> scored = scored(spark, rewards, verified).persist(StorageLevel.DISK_ONLY());
            try (DriverFiles.Writable folder = new DriverFiles(spark).writable(out)) {
                CurationSummary summary = written(scored, HadoopSettings.storage(spark), folder.path(), verified);
                storage.replace(new Path(out, SUMMARY), summary.json().getBytes(UTF_8));
                return summary;
            } finally {
                scored.unpersist();
            }
        } catch (Exception e) {
            throw ReadFailure.of(data.path(), e);
        }
    }

    /**
     * Reads, repartitions and scores the rows. The shuffle spreads a small file over all cores, and ensures that every
     * row is validated before a reward is called.
     */
    private Dataset<Row> scored(JavaSparkContext spark, CurationRewards rewards, VerifiedBroadcast verified) {
        PairSource source = PairSource.open(spark, data, rewards.channels(), rewards.readConversations());
        source.requireAllRead(HadoopSettings.storage(spark));
        Dataset<Row> read = source.rows();
        return read.withColumn(POSITION, monotonically_increasing_id())
                .repartitionByRange(
                        Math.max(spark.defaultParallelism(), read.rdd().getNumPartitions()), col(POSITION))
                .sortWithinPartitions(POSITION)
                .mapPartitions(
                        new PairScorer(source.reader(), rewards.workers(), verified, source.obeysMarks()),
                        Encoders.row(Rows.SCORED));
    }

    private CurationSummary written(Dataset<Row> scored, Storage storage, Path folder, VerifiedBroadcast verified) {
        Rule rule = rule(scored);
        PairWriter writer = new PairWriter(
                rule,
                new PairColumns(data.columns()),
                flips,
                folder.toString(),
                new SerializableStorage(storage.configuration()));
        storage.makeFolder(new Path(out, PairWriter.KEPT));
        storage.makeFolder(new Path(out, PairWriter.DROPPED));
        List<Count> counts = scored.mapPartitions(writer, Encoders.row(PairWriter.COUNTS)).collectAsList().stream()
                .collect(Collectors.groupingBy(
                        row -> List.of(row.getString(0), row.getString(1)),
                        Collectors.summingLong(row -> row.getLong(2))))
                .entrySet()
                .stream()
                .map(sum -> new Count(sum.getKey().get(0), sum.getKey().get(1), sum.getValue()))
                .sorted(Comparator.comparing(Count::action).thenComparing(Count::reason))
                .toList();
        List<String> notes = Stream.of(
                        firstFailure(scored.where(col(Rows.VALID))).map(failure -> "The first failure: " + failure),
                        verified.note(),
                        new ReviewFile(review, writer.columns()).write(scored, storage, out))
                .flatMap(Optional::stream)
                .toList();
        return new CurationSummary(counts, notes, Storage.shown(new Path(out, PairWriter.KEPT)), columns());
    }

    private Rule rule(Dataset<Row> scored) {
        Dataset<Row> evidence = scored.where(col(Rows.EVIDENCE).isNotNull()).select(Rows.EVIDENCE + ".*");
        if (evidence.isEmpty()) {
            throw RunException.input(
                    "Cannot curate data %s: no pair has a score (%s)",
                    data.path(), firstFailure(scored).orElse("it has no rows to train on"));
        }
        return criteria instanceof Criteria.Strength shares
                ? new StrengthRule(quantile(evidence, shares.flipShare()), quantile(evidence, shares.softenShare()))
                : new ConsistencyRule();
    }

    /**
     * Returns an exact quantile of the rounded preference strengths; -∞ for share 0 and ∞ for share 1. Rounding bounds
     * the distinct values held in memory. An approximate quantile would depend on the partitioning.
     */
    private static double quantile(Dataset<Row> evidence, double share) {
        if (share == 0 || share == 1) {
            return share == 0 ? Double.NEGATIVE_INFINITY : Double.POSITIVE_INFINITY;
        }
        return evidence.agg(expr("percentile(round(strength, %d), %sD)".formatted(StrengthRule.DECIMALS, share)))
                .first()
                .getDouble(0);
    }

    private static Optional<String> firstFailure(Dataset<Row> scored) {
        return scored.where(col(Rows.FAILURE).isNotNull()).select(Rows.FAILURE).takeAsList(1).stream()
                .map(row -> row.getString(0))
                .findFirst();
    }

    private Map<String, String> columns() {
        Map<String, String> columns = new TreeMap<>(new PairColumns(data.columns()).roles());
        if (criteria instanceof Criteria.Strength) {
            List.of(RowTask.PROBABILITY, RowTask.MARGIN)
                    .forEach(role -> columns.put(role, PairWriter.COLUMN + "." + role));
        }
        return columns;
    }
}
