package org.waggle.driver.table;

import com.google.common.collect.Iterators;
import java.util.Iterator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.apache.spark.api.java.function.FlatMapFunction;
import org.apache.spark.broadcast.Broadcast;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.RowFactory;
import org.apache.spark.sql.types.StructType;
import org.jspecify.annotations.Nullable;
import org.waggle.common.data.LoggedMetrics;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Reasoning;
import org.waggle.common.data.ScoredGroup;
import org.waggle.common.failure.RunException;
import org.waggle.driver.dataset.label.LabelType;
import org.waggle.driver.dataset.label.Mismatch;
import org.waggle.driver.dataset.schema.BadRow;
import org.waggle.driver.observe.paired.RowChanges;
import org.waggle.driver.table.scorecard.ScoredRow;
import org.waggle.driver.table.scorecard.ScoredRow.Fault;

/**
 * Scores the replies of all models to the rows of a partition. An incoming row ends in a struct of the values that the
 * scorer reads, and of each model's text, reason and episode. That is replaced by a struct of the type {@link #RESULT}.
 *
 * @param writers [models]
 */
record ComparedRows(Broadcast<RowRewards> scorer, Broadcast<List<RowRewards.Writer>> writers)
        implements FlatMapFunction<Iterator<Row>, Row> {
    /** The field with a {@link ScoredRow} as JSON. */
    static final String SCORED = "scored";

    /** The field that says why a row cannot be scored. */
    static final String UNSCORED = "unscored";

    /** The field with the marked message of a reward that failed, after which the partition ends. */
    static final String FAILURE = "failure";

    static final StructType RESULT =
            new StructType().add(SCORED, "string").add(UNSCORED, "string").add(FAILURE, "string");

    @Override
    public Iterator<Row> call(Iterator<Row> rows) {
        Iterator<List<Row>> batches = Iterators.partition(rows, RowRewards.BATCH);
        AtomicBoolean hasFailed = new AtomicBoolean();
        return Iterators.concat(Iterators.transform(batches, batch -> {
            try {
                return (hasFailed.get() ? List.<Row>of() : scored(batch)).iterator();
            } catch (RunException e) {
                hasFailed.set(true);
                return List.of(with(batch.get(0), RowFactory.create(null, null, RowRewards.fixable(e))))
                        .iterator();
            }
        }));
    }

    /** Returns why a struct of values cannot be scored; empty if it can. */
    static String objection(RowRewards scorer, Row values) {
        try {
            scorer.problem(values);
            return "";
        } catch (BadRow e) {
            return e.marked();
        } catch (RunException e) {
            return RowRewards.fixable(e);
        }
    }

    private List<Row> scored(List<Row> batch) {
        Row[] results = new Row[batch.size()];
        SortedMap<Integer, Problem> problems = new TreeMap<>();
        for (int at = 0; at < batch.size(); at++) {
            try {
                problems.put(at, scorer.value().problem(read(batch.get(at)).getStruct(0)));
            } catch (BadRow e) {
                results[at] = RowFactory.create(null, RowRewards.excerpt(e.reason()), null);
            }
        }
        List<Iterator<ScoredRow.Reply>> models = IntStream.range(
                        0, writers.value().size())
                .mapToObj(model -> replies(batch, problems, model).iterator())
                .toList();
        LabelType label = scorer.value().label();
        problems.forEach((at, problem) -> {
            ScoredRow row = new ScoredRow(
                    label == null || label.isNested() ? null : problem.answer(),
                    models.stream().map(Iterator::next).toList());
            results[at] = RowFactory.create(row.json(), null, null);
        });
        return IntStream.range(0, batch.size())
                .mapToObj(at -> with(batch.get(at), results[at]))
                .toList();
    }

    /** A model without a reply to a valid row has failed at it, so it is scored as if it had written nothing. */
    private List<ScoredRow.Reply> replies(List<Row> batch, SortedMap<Integer, Problem> problems, int model) {
        List<Row> written = problems.keySet().stream()
                .map(at -> read(batch.get(at)).getStruct(1 + model))
                .toList();
        Iterator<Problem> asked = problems.values().iterator();
        List<RowRewards.Reply> replies = written.stream()
                .map(row -> new RowRewards.Reply(
                        asked.next(),
                        row.isNullAt(0) ? "" : row.getString(0),
                        row.getString(1),
                        null,
                        row.getString(2)))
                .toList();
        RowRewards.Writer writer = writers.value().get(model);
        List<ScoredGroup> scored = scorer.value().scored(replies, writer);
        return IntStream.range(0, replies.size())
                .mapToObj(at -> reply(replies.get(at), fault(written.get(at)), writer.opened(), scored.get(at)))
                .toList();
    }

    private ScoredRow.Reply reply(RowRewards.Reply reply, @Nullable Fault fault, String opened, ScoredGroup scored) {
        LabelType label = scorer.value().label();
        if (label == null) {
            return new ScoredRow.Reply(fault, null, null, scores(scored));
        }
        try {
            String predicted = fault == null ? label.textOfReply(Reasoning.reply(opened, reply.text())) : null;
            boolean isRight = reply.problem().answer().equals(predicted);
            return new ScoredRow.Reply(fault, isRight, label.isNested() ? null : predicted, scores(scored));
        } catch (Mismatch e) {
            // The model has learned another type than the table's.
            return new ScoredRow.Reply(Fault.NOT_PARSED, false, null, scores(scored));
        }
    }

    private static @Nullable Fault fault(Row written) {
        if (written.isNullAt(0)) {
            return Fault.MISSING;
        }
        String reason = written.isNullAt(1) ? "" : written.getString(1);
        if (Ending.isUnfinished(reason)) {
            return Fault.CUT_OFF;
        }
        return reason.startsWith(TypedPredictions.NO_LABEL) ? Fault.NOT_PARSED : null;
    }

    /** Other logged metrics are left out, because less of them may be better. */
    private static SortedMap<String, Double> scores(ScoredGroup scored) {
        SortedMap<String, Double> scores = new TreeMap<>();
        scored.channels().forEach((name, channel) -> {
            scores.put(name, channel.values()[0]);
            new LoggedMetrics(channel.remarks().get(0).metrics()).means().forEach((metric, value) -> {
                if (RowChanges.FIELD.matcher(metric).matches()) {
                    scores.putIfAbsent(metric, value);
                }
            });
        });
        scores.values().removeIf(value -> !Double.isFinite(value));
        return scores;
    }

    private static Row read(Row row) {
        return row.getStruct(row.size() - 1);
    }

    private static Row with(Row row, Row result) {
        return RowFactory.create(IntStream.range(0, row.size())
                .mapToObj(at -> at < row.size() - 1 ? row.get(at) : result)
                .toArray());
    }
}
