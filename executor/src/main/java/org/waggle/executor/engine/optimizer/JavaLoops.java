package org.waggle.executor.engine.optimizer;

import java.nio.FloatBuffer;
import org.waggle.common.data.BFloat16;

/**
 * The loops in plain Java. The JIT compiler vectorizes only short loops over arrays that share one index, so values are
 * copied to small windows and back.
 */
final class JavaLoops extends ShardLoops {
    private static final int WINDOW = 1 << 11;

    @Override
    void add(FloatBuffer sum, FloatBuffer part) {
        float[] own = copy(sum);
        float[] other = copy(part);
        for (int i = 0; i < own.length; i++) {
            own[i] += other[i];
        }
        sum.put(0, own);
    }

    @Override
    double addSquares(double before, FloatBuffer values) {
        return GradientNorm.sumOfSquares(before, copy(values), values.limit());
    }

    private static float[] copy(FloatBuffer piece) {
        float[] values = new float[piece.limit()];
        piece.get(0, values);
        return values;
    }

    @Override
    void round(FloatBuffer values, byte[] target, int offset) {
        for (int i = 0; i < values.limit(); i++) {
            short bits = BFloat16.round(values.get(i));
            target[offset + 2 * i] = (byte) bits;
            target[offset + 2 * i + 1] = (byte) (bits >> Byte.SIZE);
        }
    }

    @Override
    void adamw(OptimizerShard target, OptimizerShard shard, int from, FloatBuffer gradient, AdamStep step) {
        float[] slopes = new float[WINDOW];
        OptimizerShard window = OptimizerShard.fresh(0, new float[WINDOW]);
        for (int done = 0; done < gradient.limit(); done += WINDOW) {
            int count = Math.min(WINDOW, gradient.limit() - done);
            gradient.get(done, slopes, 0, count);
            copy(shard, from + done, window, 0, count);
            updateFirstMoment(window.firstMoment(), slopes, count, step);
            updateSecondMoment(window.secondMoment(), slopes, count, step);
            descend(window, count, step);
            copy(window, 0, target, from + done, count);
        }
    }

    private static void copy(OptimizerShard source, int from, OptimizerShard target, int to, int count) {
        System.arraycopy(source.weights(), from, target.weights(), to, count);
        System.arraycopy(source.firstMoment(), from, target.firstMoment(), to, count);
        System.arraycopy(source.secondMoment(), from, target.secondMoment(), to, count);
    }

    private static void updateFirstMoment(float[] first, float[] gradient, int count, AdamStep step) {
        for (int i = 0; i < count; i++) {
            first[i] += step.firstShare() * (gradient[i] * step.scale() - first[i]);
        }
    }

    private static void updateSecondMoment(float[] second, float[] gradient, int count, AdamStep step) {
        for (int i = 0; i < count; i++) {
            float g = gradient[i] * step.scale();
            second[i] = second[i] * step.secondKeep() + step.secondShare() * g * g;
        }
    }

    private static void descend(OptimizerShard window, int count, AdamStep step) {
        float[] weights = window.weights();
        float[] first = window.firstMoment();
        float[] second = window.secondMoment();
        for (int i = 0; i < count; i++) {
            float root = (float) Math.sqrt(second[i]);
            weights[i] =
                    weights[i] * step.decay() + step.size() * first[i] / (root / step.correction() + step.epsilon());
        }
    }
}
