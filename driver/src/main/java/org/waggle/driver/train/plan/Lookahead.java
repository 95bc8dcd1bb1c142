package org.waggle.driver.train.plan;

/** The sampling and scoring of the next step, which run during the updates of the current one. */
public interface Lookahead extends AutoCloseable {
    /** Nothing is sampled ahead. */
    Lookahead NONE = new Lookahead() {
        @Override
        public void await() {}

        @Override
        public void close() {}
    };

    /**
     * Waits until the batch is scored, or a stop is requested. A failure is thrown by the step that needs the batch.
     */
    void await();

    /** Cancels the work if it is unfinished. */
    @Override
    void close();
}
