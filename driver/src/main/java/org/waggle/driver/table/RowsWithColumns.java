package org.waggle.driver.table;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.io.Serializable;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Queue;
import org.apache.spark.TaskContext;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.RowFactory;
import org.apache.spark.util.TaskCompletionListener;
import org.jspecify.annotations.Nullable;
import org.waggle.driver.dataset.schema.Values;
import org.waggle.executor.inference.InferenceModel;
import org.waggle.executor.inference.SharedModels;
import org.waggle.executor.policy.OpenPolicy;
import org.waggle.executor.policy.PolicyCache;

/**
 * The rows of a partition with the columns of a {@link Result} appended. Some hundred rows are held at a time, whatever
 * the partition's size. The last column of an incoming row holds the model's inputs as JSON, and is dropped.
 */
final class RowsWithColumns implements Iterator<Row> {
    private static final int SLOTS = 64;
    private static final int SLOTS_OF_A_GPU = 256;
    private static final int ROUNDS = 8;

    private final Iterator<Row> rows;
    private final Work work;
    private final PolicyCache.Held<OpenPolicy> held;
    private final int slots;
    private final int width;
    private final Queue<Row> done = new ArrayDeque<>();

    /** What is made of rows. */
    @FunctionalInterface
    interface Work extends Serializable {
        /**
         * One result for each row; the same for the same row, whichever are beside it.
         *
         * @param slots most sequences that are decoded at once
         */
        List<Result> of(OpenPolicy policy, List<JsonNode> rows, int slots);
    }

    /**
     * The values of the new columns.
     *
     * @param value the new column's; null if there is none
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

        static Result none(String reason) {
            return new Result(null, reason, null);
        }
    }

    /**
     * The rows; the model stays open in this JVM.
     *
     * @param key names it there
     * @param width number of columns, including the new ones
     */
    RowsWithColumns(Iterator<Row> rows, InferenceModel model, String key, Work work, int width) {
        this.width = width;
        this.rows = rows;
        this.work = work;
        SharedModels models = SharedModels.ofProcess();
        this.slots = models.host().gpu().isPresent() ? SLOTS_OF_A_GPU : SLOTS;
        this.held = models.holdAlone(key, TaskContext.get().cpus(), model);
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
        while (rows.hasNext() && taken.size() < slots * ROUNDS) {
            taken.add(rows.next());
        }
        List<Result> results = work.of(
                held.model(), taken.stream().map(RowsWithColumns::inputs).toList(), slots);
        for (int i = 0; i < taken.size(); i++) {
            done.add(with(taken.get(i), results.get(i)));
        }
    }

    private static JsonNode inputs(Row row) {
        return Values.parsed(TextNode.valueOf(row.getString(row.size() - 1)));
    }

    private Row with(Row row, Result result) {
        int kept = row.size() - 1;
        Object[] values = new Object[kept + 3];
        for (int i = 0; i < kept; i++) {
            values[i] = row.get(i);
        }
        values[kept] = result.value();
        values[kept + 1] = result.reason();
        values[kept + 2] = result.episode();
        return RowFactory.create(Arrays.copyOf(values, width));
    }
}
