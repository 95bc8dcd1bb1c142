package org.waggle.driver.dataset.validation;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.spark.TaskContext;
import org.apache.spark.sql.Row;
import org.apache.spark.util.TaskCompletionListener;
import org.waggle.common.data.Problem;
import org.waggle.common.spi.Reward;
import org.waggle.executor.call.guard.Background;
import org.waggle.executor.score.OwnRowsOnly;

/** Asks the rewards whether to drop a task's valid rows, for several rows at once, since that may run programs. */
final class RowFilters {
    /** So that the other threads have work while one waits for a slow row. */
    private static final int ROWS_PER_THREAD = 2;

    private final Consumers consumers;
    /** 0 if no reward filters rows. */
    private final int threads;

    private final ExecutorService pool;

    /** Creates the filters of the running Spark task. */
    RowFilters(Consumers consumers) {
        this.consumers = consumers;
        this.threads = Stream.of(consumers.train(), consumers.heldOut())
                .flatMap(split -> split.rewards().values().stream())
                .map(OwnRowsOnly::unwrapped)
                .filter(reward -> !OwnRowsOnly.inspecting(reward).isEmpty())
                .mapToInt(Reward::concurrentGroups)
                .min()
                .orElse(0);
        ExecutorService own = Background.pool("waggle-row-filters", Math.max(1, threads));
        TaskContext.get().addTaskCompletionListener((TaskCompletionListener) context -> own.shutdownNow());
        this.pool = own;
    }

    /** Starts to find why a row from {@link ValidatedRows} must be dropped; the result is empty if it stays. */
    Future<Optional<String>> reasonToDrop(Row validated) {
        RowStatus status = ValidatedRows.status(validated);
        if (threads == 0 || !status.isKept()) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        Problem problem = ValidatedRows.problem(validated);
        List<Reward> filters =
                (status == RowStatus.HELD_OUT ? consumers.heldOut() : consumers.train()).inspecting(problem);
        return pool.submit(() -> filters.stream()
                .flatMap(filter -> filter.reasonToDrop(problem).stream())
                .findFirst());
    }

    /** Finishes some started rows in their order, and starts enough later ones to keep the threads busy meanwhile. */
    Iterator<Row> finished(Iterator<Supplier<Row>> started) {
        Deque<Supplier<Row>> waiting = new ArrayDeque<>();
        return new Iterator<>() {
            @Override
            public boolean hasNext() {
                return !waiting.isEmpty() || started.hasNext();
            }

            @Override
            public Row next() {
                while (waiting.size() <= ROWS_PER_THREAD * threads && started.hasNext()) {
                    waiting.add(started.next());
                }
                return waiting.remove().get();
            }
        };
    }
}
