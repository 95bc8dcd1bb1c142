package org.waggle.curation.preference;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.Serializable;
import java.io.UncheckedIOException;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.broadcast.Broadcast;
import org.apache.spark.sql.Row;
import org.waggle.common.failure.OneLine;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.Json;
import org.waggle.driver.dataset.reader.ReadFailure;
import org.waggle.executor.prompt.task.RowTask;

/**
 * Sends the verified pairs to the executors.
 *
 * @param json the pairs as a list in UTF-8, since Spark's Kryo cannot write records
 * @param skipped number of rows that are invalid, tied, empty or repeated
 */
record VerifiedBroadcast(Broadcast<byte[]> json, int pairs, int skipped) implements Serializable, AutoCloseable {
    private static final int MAX_CHARACTERS = 32_000_000;
    private static final int SHOWN = 60;

    /** The tasks of a JVM get the same array, and so share one index for as long as Spark holds it. */
    @SuppressWarnings("UndefinedEquals")
    private static final Map<byte[], VerifiedPairs> INDEXED = Collections.synchronizedMap(new WeakHashMap<>());

    /**
     * Reads the pairs, if any are given.
     *
     * @throws RunException if a row is invalid, two contradict each other, or there are none or too many
     */
    static VerifiedBroadcast of(JavaSparkContext spark, Optional<RowTask> data, boolean readsConversations) {
        Set<PairText> pairs = new LinkedHashSet<>();
        int rows = 0;
        if (data.isPresent()) {
            try {
                rows = read(PairSource.open(spark, data.get(), Map.of(), readsConversations), pairs);
            } catch (Exception e) {
                throw ReadFailure.of(data.get().path(), e);
            }
        }
        return new VerifiedBroadcast(
                spark.broadcast(Json.line(pairs).getBytes(UTF_8)), pairs.size(), rows - pairs.size());
    }

    /** Adds the valid pairs, and returns the number of rows. */
    private static int read(PairSource source, Set<PairText> pairs) {
        long characters = source.rows()
                .selectExpr("coalesce(sum(length(%s)), 0)".formatted(Rows.COLUMNS))
                .first()
                .getLong(0);
        if (characters > MAX_CHARACTERS) {
            throw RunException.input(
                    "Invalid --verified: it has %,d characters (must have at most %,d, since every executor holds it; pass a part)",
                    characters, MAX_CHARACTERS);
        }
        List<Row> rows = source.rows().collectAsList();
        rows.stream()
                .filter(Rows::isValid)
                .map(source.reader()::problem)
                .map(source.reader()::text)
                .forEach(pair -> add(pair, pairs));
        if (pairs.isEmpty()) {
            throw RunException.input("Invalid --verified: it has no valid pairs (must have at least one)");
        }
        return rows.size();
    }

    private static void add(PairText pair, Set<PairText> pairs) {
        if (pair.chosen().equals(pair.rejected())) {
            return;
        }
        if (pairs.contains(pair.flipped())) {
            throw RunException.input(
                    "Invalid --verified: two rows give opposite labels to a pair whose prompt ends in '%s' (remove one)",
                    OneLine.of(pair.prompt().substring(Math.max(0, pair.prompt().length() - SHOWN))));
        }
        pairs.add(pair);
    }

    /** Returns the pairs, on an executor. */
    VerifiedPairs value() {
        return INDEXED.computeIfAbsent(json.value(), bytes -> {
            try {
                return new VerifiedPairs(List.of(Json.as(Json.parse(bytes), PairText[].class)));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    /** Returns a sentence for the summary; empty without verified pairs. */
    Optional<String> note() {
        return pairs == 0
                ? Optional.empty()
                : Optional.of(String.format(
                        Locale.ROOT,
                        "Verified pairs: %,d. Rows skipped as invalid, tied, empty or repeated: %,d.",
                        pairs,
                        skipped));
    }

    @Override
    public void close() {
        json.destroy();
    }
}
