package org.waggle.executor.engine;

import java.util.function.Supplier;

/** A micro-batch's place among those that are under way at the same time, on a model's several GPUs. */
public interface Turn {
    /** The turn of a batch that no other runs beside. */
    Turn ALONE = new Turn() {
        @Override
        public <R> R inOrder(Object station, Supplier<R> work) {
            return work.get();
        }
    };

    /**
     * Runs work once every earlier micro-batch has ended its work at an equal station, or has ended altogether. A
     * micro-batch comes to each station at most once.
     *
     * @throws java.util.concurrent.CancellationException if another micro-batch has failed
     */
    <R> R inOrder(Object station, Supplier<R> work);
}
