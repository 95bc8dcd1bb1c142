package org.waggle.executor.rollout.sampler;

import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.waggle.common.data.Completion;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.data.Seed;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.common.spi.Generator;

/**
 * The event loop of a {@link Generator}. It tracks each sequence's context, and moves calls from any thread to the one
 * that runs the loop, so subclasses need no locks.
 */
public abstract class GeneratorLoop implements Generator {
    private final BlockingQueue<Runnable> events = new LinkedBlockingQueue<>();
    private final AtomicInteger opened = new AtomicInteger();
    private int closed;

    /**
     * A request to generate one turn of a sequence.
     *
     * @param sequence index of the sequence, in the order of opening
     * @param joined supplies all tokens before the turn as one array
     * @param appended the trailing context tokens that were in neither the prompt nor an earlier turn
     * @param then receives the completion; must be called once, on the loop's thread
     */
    public record Turn(
            int sequence,
            Supplier<int[]> joined,
            int[] appended,
            SamplingSettings settings,
            Seed seed,
            Consumer<Completion> then) {
        /** Returns all tokens before the turn: a copy, or the prompt's own array if nothing follows it. */
        public int[] context() {
            return joined.get();
        }
    }

    /** Accepts a request to generate one turn of a sequence, without blocking. */
    protected abstract void begin(Turn turn);

    /** Frees whatever a closed sequence holds. */
    protected abstract void release(int sequence);

    /**
     * Makes progress on the pending generation requests. Returns false if there is nothing to do until the loop's next
     * event.
     */
    protected abstract boolean advance();

    /** Runs an action on the loop's thread. Thread-safe. */
    protected final void post(Runnable event) {
        events.add(event);
    }

    @Override
    public final Sequence open(int[] prompt) {
        return new OpenSequence(opened.getAndIncrement(), prompt);
    }

    @Override
    public final void run() {
        while (closed < opened.get()) {
            if (!events.isEmpty() || !advance()) {
                nextEvent().run();
            }
        }
    }

    private Runnable nextEvent() {
        try {
            return events.take();
        } catch (InterruptedException e) {
            throw RunException.interrupted(FailureKind.INTERNAL, "Cannot continue: interrupted while sampling", e);
        }
    }

    private final class OpenSequence implements Sequence {
        private final int index;
        private Context context;
        private boolean isSampling;
        private boolean isClosed;

        OpenSequence(int index, int[] prompt) {
            this.index = index;
            this.context = new Context(prompt);
        }

        @Override
        public synchronized void next(int[] appended, SamplingSettings settings, Seed seed, Consumer<Completion> then) {
            requireIdle();
            isSampling = true;
            int[] own = appended.clone();
            context = context.plus(own);
            Turn turn = new Turn(index, context::tokens, own, settings, seed, completion -> {
                finish(completion);
                then.accept(completion);
            });
            post(() -> begin(turn));
        }

        private synchronized void finish(Completion completion) {
            context = context.plus(completion.tokens().clone());
            isSampling = false;
        }

        @Override
        public synchronized void close() {
            if (!isClosed) {
                requireIdle();
                isClosed = true;
                post(() -> {
                    release(index);
                    closed++;
                });
            }
        }

        private void requireIdle() {
            if (isClosed || isSampling) {
                throw new IllegalStateException("Cannot use sequence %d: %s"
                        .formatted(index, isClosed ? "it is closed" : "its turn has not finished"));
            }
        }
    }
}
