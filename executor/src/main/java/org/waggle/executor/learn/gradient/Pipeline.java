package org.waggle.executor.learn.gradient;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.waggle.executor.call.guard.Background;
import org.waggle.executor.engine.Turn;
import org.waggle.executor.model.storage.ModelHost;

/**
 * Keeps the GPUs of a divided model busy, by running several micro-batches at once
 * (docs/internals/decisions/models.md). Each has a thread that takes it through all parts, and a {@link Turn} for what
 * must happen in order.
 */
public final class Pipeline<T> {
    private static final ModelHost HOST = ModelHost.find();

    private final List<T> batches;
    private final BiConsumer<T, Turn> work;
    private final List<Running> running = new ArrayList<>();
    private int started;
    private @Nullable Throwable failure;

    private Pipeline(List<T> batches, BiConsumer<T, Turn> work) {
        this.batches = batches;
        this.work = work;
    }

    /**
     * Returns the most micro-batches that are under way in a model of so many parts. With only one for each part, GPUs
     * would wait whenever the batches differ in size, or a reference has its pass.
     */
    public static int depth(int parts) {
        return parts == 1 ? 1 : parts + parts / 2 + 1;
    }

    /**
     * Calls {@code work} for each batch, starting them in order. Returns, or throws the first failure, only when no
     * call is running.
     */
    static <T> void run(int parts, List<T> batches, BiConsumer<T, Turn> work) {
        int threads = Math.min(depth(parts), batches.size());
        if (threads <= 1) {
            batches.forEach(batch -> work.accept(batch, Turn.ALONE));
        } else {
            new Pipeline<>(batches, work).runOn(threads);
        }
    }

    private void runOn(int threads) {
        for (int i = 0; i < threads; i++) {
            Background.daemons("waggle-micro-batch")
                    .newThread(new FutureTask<>(HOST.onCallersDevice(Executors.callable(this::takeBatches))))
                    .start();
        }
        Throwable thrown = awaitEnd();
        if (thrown instanceof Error error) {
            throw error;
        }
        if (thrown != null) {
            throw (RuntimeException) thrown;
        }
    }

    private void takeBatches() {
        for (Running turn = next(); turn != null; turn = next()) {
            try {
                work.accept(batches.get(turn.index), turn);
            } catch (RuntimeException | Error e) {
                fail(e);
            } finally {
                end(turn);
            }
        }
    }

    private synchronized @Nullable Running next() {
        if (!hasNext()) {
            return null;
        }
        Running turn = new Running(started++);
        running.add(turn);
        return turn;
    }

    private boolean hasNext() {
        return failure == null && started < batches.size();
    }

    private synchronized void end(Running turn) {
        running.remove(turn);
        notifyAll();
    }

    private synchronized void fail(Throwable cause) {
        failure = failure == null ? cause : failure;
        notifyAll();
    }

    /** An interrupt cancels the batches, but still waits for them, because the caller then frees what they use. */
    private synchronized @Nullable Throwable awaitEnd() {
        boolean isInterrupted = false;
        while (hasNext() || !running.isEmpty()) {
            isInterrupted |= pause();
        }
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
        return failure;
    }

    /** Waits for any change, and returns whether that was an interrupt. */
    @SuppressWarnings("WaitNotInLoop") // The callers have the loops.
    private synchronized boolean pause() {
        try {
            wait();
            return false;
        } catch (InterruptedException e) {
            fail(new CancellationException("The task was interrupted between micro-batches"));
            return true;
        }
    }

    private synchronized void await(Running turn, Object station) {
        while (failure == null
                && running.stream().anyMatch(other -> other.index < turn.index && !other.passed.contains(station))) {
            pause();
        }
        if (failure != null) {
            throw new CancellationException("Another micro-batch has failed");
        }
    }

    private synchronized void pass(Running turn, Object station) {
        turn.passed.add(station);
        notifyAll();
    }

    private final class Running implements Turn {
        private final int index;
        private final Set<Object> passed = new HashSet<>();

        Running(int index) {
            this.index = index;
        }

        @Override
        public <R> R inOrder(Object station, Supplier<R> step) {
            await(this, station);
            R result = step.get();
            pass(this, station);
            return result;
        }
    }
}
