package org.waggle.executor.engine.optimizer;

/** Gradient clipping by global norm, as in {@code torch.nn.utils.clip_grad_norm_}. */
public final class GradientNorm {
    private GradientNorm() {}

    /**
     * Returns the gradient's scale factor: min(1, clip / (norm + 1e-6)). Paper: Pascanu et al. (arXiv:1211.5063,
     * algorithm 1).
     *
     * @param norm L2 norm of the whole gradient, at least 0
     * @param clip maximum norm; 0 disables clipping
     */
    public static double scale(double norm, double clip) {
        return clip == 0 ? 1 : Math.min(1, clip / (norm + 1e-6));
    }

    /**
     * Adds the squares of the first {@code count} elements, in order, to a running sum. The norm is the square root of
     * the final sum.
     */
    public static double sumOfSquares(double before, float[] gradient, int count) {
        double sum = before;
        for (int i = 0; i < count; i++) {
            sum += (double) gradient[i] * gradient[i];
        }
        return sum;
    }
}
