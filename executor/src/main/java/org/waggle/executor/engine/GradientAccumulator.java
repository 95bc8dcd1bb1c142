package org.waggle.executor.engine;

import java.nio.FloatBuffer;
import java.util.Iterator;
import java.util.List;

/**
 * The sum of a policy's gradients over batches: a flat float32 vector in the {@link ParameterLayout}, or in the
 * {@link AdapterLayout} if an adapter is trained. Batches may be added at the same time only if each has its
 * {@link TokenBatch#turn}. A policy's accumulators may run concurrently.
 */
public interface GradientAccumulator extends AutoCloseable {
    /** Returns the policy that is differentiated. */
    Policy policy();

    /**
     * Adds the gradient of a loss over a batch: one forward pass, the loss's derivatives, one backward pass.
     *
     * @param temperature divides the logits, above 0
     * @param loss called once with the scores of the batch's tokens
     * @return the scores passed to the loss
     */
    TokenScores add(TokenBatch batch, double temperature, TokenLoss loss);

    /**
     * Adds another accumulator's sum to this one, elementwise in float32. Between two GPUs, the values are copied
     * directly and in small pieces.
     *
     * @param other of the same model, divided in the same way, on any devices; it stays unchanged
     */
    default void add(GradientAccumulator other) {
        if (other.size() != size()) {
            throw new IllegalArgumentException(
                    "Invalid gradient: %d values (must be %d)".formatted(other.size(), size()));
        }
        Iterator<DeviceValues> others = other.pieces(0, size()).iterator();
        pieces(0, size()).forEach(piece -> piece.add(others.next()));
    }

    /** Zeroes the range [from, to) of the sum. */
    default void zero(long from, long to) {
        pieces(from, to).forEach(DeviceValues::zero);
    }

    /** Returns the range [from, to) of the sum where it is, without a copy. Valid until this accumulator is closed. */
    List<DeviceValues> pieces(long from, long to);

    /** Returns the number of values. */
    long size();

    /** Returns the range [from, to) of the sum, without a copy on the CPU. Read-only, and valid until closed. */
    default FloatBuffer slice(long from, long to) {
        return onDevice(from, to).offHeap();
    }

    /**
     * Returns the range [from, to) of the sum on the device that computed it; a range that spans GPUs is copied to the
     * first. Valid until this accumulator is closed.
     */
    DeviceValues onDevice(long from, long to);

    /** Zeroes the sum. */
    void reset();

    @Override
    void close();
}
