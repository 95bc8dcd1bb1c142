package org.waggle.executor.learn.advantage;

import org.waggle.common.data.ScoredGroup;

/**
 * Generalized advantage estimation, with advantages divided by the standard deviation of the batch's returns, so that
 * no loss depends on the scale of the rewards.
 */
record NormalizedGae(GeneralizedAdvantage gae, ValueScale scale) implements CriticEstimator {
    @Override
    public float[][] estimate(ScoredGroup group) {
        float[][] advantages = new float[group.rewards().length][];
        for (int index = 0; index < advantages.length; index++) {
            double[] values = scale.values(group.group().completions().get(index));
            advantages[index] = normalized(gae.advantages(group, index, token -> values[token]));
        }
        return advantages;
    }

    @Override
    public float[][] values(ScoredGroup group) {
        return group.group().completions().stream()
                .map(completion -> normalized(scale.values(completion)))
                .toArray(float[][]::new);
    }

    private float[] normalized(double[] numbers) {
        float[] normalized = new float[numbers.length];
        for (int token = 0; token < numbers.length && scale.deviation() > 0; token++) {
            normalized[token] = (float) (numbers[token] / scale.deviation());
        }
        return normalized;
    }

    /** Returns the critic's regression targets: its recorded outputs plus the normalized advantages. */
    @Override
    public float[][] returns(ScoredGroup group) {
        return GeneralizedAdvantage.plusValues(estimate(group), group);
    }
}
