package org.waggle.executor.engine.optimizer;

import org.waggle.common.recipe.OptimizerRecipe;

/**
 * The numbers in {@link AdamW}'s formulas for one stretch of weights, computed in double and rounded once.
 *
 * @param decay 1 - lr × decay, or 1 where weights do not decay
 * @param scale multiplies the gradient
 * @param size -lr / (1 - beta1^t)
 * @param correction √(1 - beta2^t)
 */
record AdamStep(
        float decay,
        float scale,
        float firstShare,
        float secondKeep,
        float secondShare,
        float size,
        float correction,
        float epsilon) {

    static AdamStep of(OptimizerRecipe settings, AdamW.Update update, double rate, double weightDecay) {
        return new AdamStep(
                (float) (1 - update.learningRate() * weightDecay),
                (float) update.gradientScale(),
                (float) (1 - settings.beta1()),
                (float) settings.beta2(),
                (float) (1 - settings.beta2()),
                (float) (-rate / (1 - Math.pow(settings.beta1(), update.number()))),
                (float) Math.sqrt(1 - Math.pow(settings.beta2(), update.number())),
                (float) settings.epsilon());
    }

    float[] numbers() {
        return new float[] {decay, scale, firstShare, secondKeep, secondShare, size, correction, epsilon};
    }
}
