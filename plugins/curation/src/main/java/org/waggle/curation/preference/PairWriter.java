package org.waggle.curation.preference;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.apache.hadoop.fs.Path;
import org.apache.spark.TaskContext;
import org.apache.spark.api.java.function.MapPartitionsFunction;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.RowFactory;
import org.apache.spark.sql.types.StructType;
import org.waggle.common.storage.SerializableStorage;
import org.waggle.common.storage.Storage;
import org.waggle.curation.preference.Decision.Action;
import org.waggle.driver.dataset.format.PairColumns;
import org.waggle.driver.dataset.schema.BadRow;

/**
 * Decides on the {@link Rows#SCORED} rows of a partition, and writes each to its file of kept or of dropped rows, with
 * the decision in the column {@link #COLUMN}. A retried task replaces both files.
 *
 * @param flips whether a contradicted pair is flipped, and not dropped
 * @param folder the output folder
 */
record PairWriter(Rule rule, PairColumns columns, boolean flips, String folder, SerializableStorage hadoop)
        implements MapPartitionsFunction<Row, Row> {
    static final String COLUMN = "curation";
    static final String KEPT = "kept";
    static final String DROPPED = "dropped";

    /** Schema of a partition's result: the number of pairs for each decision. */
    static final StructType COUNTS = StructType.fromDDL("action STRING, reason STRING, pairs BIGINT");

    @Override
    public Iterator<Row> call(Iterator<Row> rows) {
        Storage storage = hadoop.open();
        Map<List<String>, Long> counts = new HashMap<>();
        storage.replaceBy(
                file(KEPT),
                kept -> storage.replaceBy(file(DROPPED), dropped -> {
                    try (Writer keptLines = open(storage, kept);
                            Writer droppedLines = open(storage, dropped)) {
                        while (rows.hasNext()) {
                            Decision decision = write(rows.next(), keptLines, droppedLines);
                            counts.merge(List.of(decision.action().label(), decision.reason()), 1L, Long::sum);
                        }
                    }
                }));
        return counts.entrySet().stream()
                .map(count ->
                        RowFactory.create(count.getKey().get(0), count.getKey().get(1), count.getValue()))
                .iterator();
    }

    private Path file(String kind) {
        return new Path(
                new Path(folder, kind), String.format(Locale.ROOT, "part-%05d.jsonl", TaskContext.getPartitionId()));
    }

    private static Writer open(Storage storage, Path file) {
        return new BufferedWriter(new OutputStreamWriter(storage.create(file), UTF_8));
    }

    private Decision write(Row scored, Writer kept, Writer dropped) throws IOException {
        Decision decision = decide(scored);
        ObjectNode row = Rows.parse(scored.getAs(Rows.COLUMNS));
        if (scored.<Boolean>getAs(Rows.VALID)) {
            relabel(columns, row, decision.action());
        }
        ObjectNode audit =
                row.putObject(COLUMN).put("action", decision.action().label()).put("reason", decision.reason());
        Row evidence = scored.getAs(Rows.EVIDENCE);
        if (evidence != null) {
            Evidence.of(evidence).margins().forEach(audit::put);
        } else if (scored.getAs(Rows.FAILURE) != null) {
            audit.put("error", scored.<String>getAs(Rows.FAILURE));
        }
        new TreeMap<>(decision.targets()).forEach(audit::put);
        (decision.action() == Action.DROPPED ? dropped : kept)
                .append(row.toString())
                .append('\n');
        return decision;
    }

    private Decision decide(Row scored) {
        Double heldOut = scored.getAs(Rows.HELD_OUT);
        if (heldOut != null) {
            return new Decision(Action.KEPT, "the row is held out", rule.unchanged(heldOut));
        }
        if (scored.getAs(Rows.FAILURE) != null) {
            boolean isValid = scored.<Boolean>getAs(Rows.VALID);
            return new Decision(Action.DROPPED, isValid ? "a reward failed" : "the row is invalid, tied or empty");
        }
        Row evidence = scored.getAs(Rows.EVIDENCE);
        if (evidence == null) {
            // The kept rows are trained on without those data, so training could no longer leave this one out.
            return new Decision(Action.DROPPED, "the held-out or test data ask the same question");
        }
        Decision decision = rule.decide(Evidence.of(evidence));
        return flips ? decision : decision.withoutFlip();
    }

    /** Gives a valid row one chosen and one rejected side, which are swapped if the pair is flipped. */
    static void relabel(PairColumns columns, ObjectNode row, Action action) {
        try {
            columns.binarize(row);
            if (action == Action.FLIPPED) {
                columns.flip(row);
            }
        } catch (BadRow e) {
            throw new IllegalStateException("A validated row is invalid", e);
        }
    }
}
