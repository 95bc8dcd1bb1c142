package org.waggle.executor.engine.optimizer;

import java.nio.ByteOrder;
import java.nio.FloatBuffer;

/** The loops in the library of the CPU kernels (shard_methods.cpp). */
final class ShardKernels extends ShardLoops {

    @Override
    void add(FloatBuffer sum, FloatBuffer part) {
        add(memory(sum), offset(sum), memory(part), offset(part), sum.limit());
    }

    private static native void add(Object sum, int sumOffset, Object part, int partOffset, int count);

    @Override
    double addSquares(double before, FloatBuffer values) {
        return addSquares(before, memory(values), offset(values), values.limit());
    }

    private static native double addSquares(double before, Object values, int offset, int count);

    @Override
    void round(FloatBuffer values, byte[] target, int offset) {
        round(memory(values), offset(values), target, offset, values.limit());
    }

    private static native void round(Object values, int offset, byte[] target, int targetOffset, int count);

    @Override
    void adamw(OptimizerShard target, OptimizerShard shard, int from, FloatBuffer gradient, AdamStep step) {
        float[][] state = {
            shard.weights(), shard.firstMoment(), shard.secondMoment(),
            target.weights(), target.firstMoment(), target.secondMoment()
        };
        adamw(state, from, memory(gradient), offset(gradient), gradient.limit(), step.numbers());
    }

    private static native void adamw(
            float[][] state, int offset, Object gradient, int gradientOffset, int count, float[] numbers);

    private static Object memory(FloatBuffer values) {
        if (values.isDirect() && values.order() != ByteOrder.nativeOrder()) {
            throw new IllegalArgumentException("Invalid byte order: %s (must be native)".formatted(values.order()));
        }
        return values.isDirect() ? values : values.array();
    }

    private static int offset(FloatBuffer values) {
        return values.isDirect() ? 0 : values.arrayOffset();
    }
}
