package org.waggle.executor.engine.optimizer;

import java.nio.ByteBuffer;
import java.nio.FloatBuffer;
import java.util.List;

/**
 * The loops of an update over a shard, each a single pass over memory. The CPU kernels and plain Java give the same
 * bits. A buffer's values are those from 0 to its limit, in a writable array or outside the heap in native byte order.
 */
public abstract sealed class ShardLoops permits JavaLoops, ShardKernels {
    /** Stays in the CPU's cache while all parts are added to it. */
    private static final int PIECE = 1 << 13;

    private static volatile boolean hasKernels;

    /** Returns the CPU kernels if this JVM has loaded them, and otherwise Java's loops. */
    public static ShardLoops fastest() {
        return hasKernels ? new ShardKernels() : new JavaLoops();
    }

    /** Announces that the library of the CPU kernels is loaded and has chosen an instruction set. */
    public static void useKernels() {
        hasKernels = true;
    }

    /** Adds equally long parts to {@code sum}, in their order. */
    public final void add(FloatBuffer sum, List<FloatBuffer> parts) {
        requireLength(sum.limit(), parts);
        for (int from = 0; from < sum.limit(); from += PIECE) {
            addPiece(sum, parts, from);
        }
    }

    /** Like {@link #add}, and returns the result's sum of squares, added in order in float64. */
    public final double addAndMeasure(FloatBuffer sum, List<FloatBuffer> parts) {
        requireLength(sum.limit(), parts);
        double squares = 0;
        for (int from = 0; from < sum.limit(); from += PIECE) {
            squares = addSquares(squares, addPiece(sum, parts, from));
        }
        return squares;
    }

    private FloatBuffer addPiece(FloatBuffer sum, List<FloatBuffer> parts, int from) {
        FloatBuffer piece = sum.slice(from, Math.min(PIECE, sum.limit() - from));
        parts.forEach(part -> add(piece, part.slice(from, piece.limit())));
        return piece;
    }

    /**
     * Writes the nearest bfloat16 of each value, with ties to even, little-endian.
     *
     * @param target a buffer on the heap, which receives them at its position and is not advanced
     */
    public final void round(FloatBuffer values, ByteBuffer target) {
        ByteBuffer place = target.slice(target.position(), values.limit() * Short.BYTES);
        round(values, place.array(), place.arrayOffset());
    }

    private static void requireLength(int length, List<FloatBuffer> parts) {
        if (parts.stream().anyMatch(part -> part.limit() != length)) {
            throw new IllegalArgumentException("Invalid part of a gradient (must have %d values)".formatted(length));
        }
    }

    abstract void add(FloatBuffer sum, FloatBuffer part);

    abstract double addSquares(double before, FloatBuffer values);

    abstract void round(FloatBuffer values, byte[] target, int offset);

    /**
     * Updates as many values as the gradient has, from the index {@code from} of both shards, which may be the same.
     */
    abstract void adamw(OptimizerShard target, OptimizerShard shard, int from, FloatBuffer gradient, AdamStep step);
}
