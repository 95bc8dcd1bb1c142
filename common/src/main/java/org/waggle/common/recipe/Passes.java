package org.waggle.common.recipe;

/**
 * Divides a phase's passes over its data into batches. Steps are counted from the start of a pass.
 *
 * @param rows training problems; {@link #ENDLESS} if their number is unlimited or does not matter
 */
public record Passes(long rows, int batchSize, LastBatch lastBatch) {
    /** The size of a task that generates problems without end. */
    public static final long ENDLESS = Long.MAX_VALUE;

    /** Returns how a phase batches a dataset with the given number of rows. */
    public static Passes of(PhaseRecipe phase, long rows) {
        return new Passes(
                rows,
                phase.problemsPerStep(),
                rows == ENDLESS ? new LastBatch.Filled() : phase.lastBatch().in(phase));
    }

    /** Returns the number of rows that one pass over the data trains on. */
    public long usedRows() {
        return lastBatch.usedRows(rows, batchSize);
    }

    /** Returns the steps of one pass, rounded up. */
    public long stepsPerPass() {
        return Math.max(0, usedRows() - 1) / batchSize + 1;
    }

    /** Returns the steps that a number of passes take, rounded up. */
    public long steps(double passes) {
        return (long) Math.ceil(isFilled() ? passes * rows / batchSize : passes * stepsPerPass());
    }

    /** Returns the number of passes, possibly fractional, completed after a number of steps. */
    public double after(long steps) {
        return isFilled() ? (double) steps * batchSize / rows : (double) steps / stepsPerPass();
    }

    /** Returns the number of rows consumed after a number of steps, including skipped rows. */
    public long offset(long steps) {
        return isFilled() ? steps * batchSize : steps / stepsPerPass() * rows + steps % stepsPerPass() * batchSize;
    }

    /** Returns the size of the next batch after the given number of completed steps. */
    public int batchAfter(long steps) {
        return isFilled() ? batchSize : (int) Math.min(batchSize, usedRows() - steps % stepsPerPass() * batchSize);
    }

    private boolean isFilled() {
        return lastBatch instanceof LastBatch.Filled;
    }
}
