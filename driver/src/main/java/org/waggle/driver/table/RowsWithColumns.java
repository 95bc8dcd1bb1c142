package org.waggle.driver.table;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.Serializable;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Queue;
import java.util.stream.IntStream;
import org.apache.spark.TaskContext;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.RowFactory;
import org.apache.spark.util.LongAccumulator;
import org.apache.spark.util.TaskCompletionListener;
import org.jspecify.annotations.Nullable;
import org.waggle.common.data.Completion;
import org.waggle.driver.dataset.image.RowImages;
import org.waggle.driver.dataset.reader.RowDecoder;
import org.waggle.driver.dataset.schema.BadRow;
import org.waggle.driver.run.memory.inference.InferencePlan;
import org.waggle.driver.run.memory.inference.MemoryAdvice;
import org.waggle.driver.run.memory.inference.SharedGpu;
import org.waggle.executor.engine.LogitRules;
import org.waggle.executor.model.policy.OpenPolicy;
import org.waggle.executor.model.policy.PolicyCache;
import org.waggle.executor.model.policy.SlotPlanner;
import org.waggle.executor.rollout.inference.InferenceModel;
import org.waggle.executor.rollout.inference.SharedModels;

/**
 * The rows of a partition with the columns of a {@link Result} appended. Only one batch of rows is held at a time,
 * whatever the partition's size. The last column of an incoming row is the struct that {@link TableInputs.Encoded}
 * adds, and is dropped.
 */
final class RowsWithColumns implements Iterator<Row> {

    private static final int ROUNDS = 8;
    private static final long HELD_CHARACTERS = 32 << 20;

    private final Iterator<Row> rows;
    private final Work work;
    private final LogitRules rules;
    private final PolicyCache.Held<OpenPolicy> held;
    private final InferencePlan plan;
    private final SlotPlanner slots;
    private final Layout layout;
    private final Queue<Row> done = new ArrayDeque<>();

    /** Computes the results for a batch of rows. */
    interface Work extends Serializable {
        /**
         * Returns the results, [rows][samples]. A row's results must not depend on the other rows.
         *
         * @param slots chooses the number of sequences decoded at once
         */
        List<List<Result>> of(OpenPolicy policy, List<Input> rows, SlotPlanner slots);

        /** Returns the components that run beside the model, and may load models of their own. */
        default Object components() {
            return List.of();
        }

        /** Returns what the work generates. */
        default SlotPlanner.Workload workload() {
            return SlotPlanner.Workload.ROWS;
        }

        /** Returns the settings that lower the work's memory. */
        default MemoryAdvice advice() {
            return MemoryAdvice.GENERATING_TABLE;
        }
    }

    /**
     * A decoded input row.
     *
     * @param values its columns by name
     * @param typed see {@link RowDecoder#typed}
     */
    record Input(JsonNode values, ObjectNode typed) {}

    /**
     * The layout of input and output rows.
     *
     * @param decoder reads the last incoming column
     * @param hasEpisode whether there is a column of transcripts
     * @param finished counts the input rows that have their results
     */
    record Layout(RowDecoder decoder, RowSampling draws, boolean hasEpisode, LongAccumulator finished)
            implements Serializable {}

    /**
     * The values of the new columns.
     *
     * @param value the value of the output column; null if there is none
     * @param reason why there is none; null if there is one
     * @param episode the transcript as JSON; only work with an environment has this column
     */
    record Result(
            @Nullable Object value,
            @Nullable String reason,
            @Nullable String episode) {
        static Result of(Object value) {
            return new Result(value, null, null);
        }

        /** Returns a completion's text, with a reason if it is unfinished. */
        static Result ofText(Completion completion) {
            return new Result(completion.text(), Ending.reason(completion), null);
        }

        static Result none(String reason) {
            return new Result(null, reason, null);
        }
    }

    /**
     * Wraps a partition's rows. The model stays loaded in this JVM after the task.
     *
     * @param key the model's key in this JVM's cache
     * @param setting the user's number of slots, or {@link SlotPlanner#AUTO}
     */
    @SuppressWarnings("deprecation") // Spark 4.2 and earlier lack the successor of cpus.
    RowsWithColumns(Iterator<Row> rows, InferenceModel model, String key, Work work, Layout layout, int setting) {
        this.layout = layout;
        layout.finished().add(0L);
        this.rows = rows;
        this.work = work;
        this.rules = model.rules();
        SharedModels models = SharedModels.ofProcess();
        this.plan = InferencePlan.of(model, SharedGpu.ofTask())
                .guidedBy(work.components(), models.host().storage());
        this.slots = plan.slots(setting, work.workload());
        this.held = plan.run(
                work.advice(), () -> models.holdAlone(key, TaskContext.get().cpus(), model));
        TaskContext.get().addTaskCompletionListener((TaskCompletionListener) task -> held.close());
    }

    @Override
    public boolean hasNext() {
        return !done.isEmpty() || rows.hasNext();
    }

    @Override
    public Row next() {
        if (!hasNext()) {
            throw new NoSuchElementException();
        }
        if (done.isEmpty()) {
            take();
        }
        return done.remove();
    }

    private void take() {
        List<Row> taken = new ArrayList<>();
        List<@Nullable String> refusals = new ArrayList<>();
        List<Input> inputs = new ArrayList<>();
        int samples = layout.draws().samples();
        long characters = 0;
        while (rows.hasNext()
                && (long) taken.size() * samples < (long) slots.max() * ROUNDS
                && characters < HELD_CHARACTERS) {
            Row row = rows.next();
            taken.add(row);
            characters += characters(row) + characters(row.getStruct(row.size() - 1));
            try {
                Input input = input(row);
                // A short path may stand for a large file.
                characters += new RowImages(input.values()).bytes();
                inputs.add(input);
                refusals.add(null);
            } catch (BadRow e) {
                refusals.add(e.reason());
            }
        }
        Iterator<List<Result>> results = plan.run(
                        work.advice(), () -> work.of(held.model().with(rules), inputs, slots))
                .iterator();
        layout.finished().add((long) taken.size());
        for (int i = 0; i < taken.size(); i++) {
            String refusal = refusals.get(i);
            List<Result> own = refusal == null ? results.next() : Collections.nCopies(samples, Result.none(refusal));
            for (int sample = 0; sample < samples; sample++) {
                done.add(with(taken.get(i), own.get(sample), sample));
            }
        }
    }

    private static long characters(Row row) {
        return IntStream.range(0, row.size())
                .mapToLong(i -> row.get(i) instanceof String text ? text.length() : 0)
                .sum();
    }

    private Input input(Row row) throws BadRow {
        Row values = row.getStruct(row.size() - 1);
        return new Input(layout.decoder().decode(values), layout.decoder().typed(values));
    }

    private Row with(Row row, Result result, int sample) {
        List<@Nullable Object> values = new ArrayList<>();
        for (int i = 0; i < row.size() - 1; i++) {
            values.add(row.get(i));
        }
        values.add(result.value());
        values.add(result.reason());
        if (layout.hasEpisode()) {
            values.add(result.episode());
        }
        if (layout.draws().isNumbered()) {
            values.add(sample);
        }
        return RowFactory.create(values.toArray());
    }
}
