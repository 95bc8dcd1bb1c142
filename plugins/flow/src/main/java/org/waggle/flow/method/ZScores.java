package org.waggle.flow.method;

import java.util.Arrays;
import java.util.function.IntToDoubleFunction;
import org.waggle.common.data.Group;
import org.waggle.common.data.Moments;

/** Standardizes rewards, and clamps the resulting advantages as the diffusion RL papers do. */
final class ZScores {
    private static final double LIMIT = 5;

    private ZScores() {}

    static double of(double reward, Moments among) {
        return (reward - among.mean()) / (among.deviation() + 1e-8);
    }

    /** Returns each completion's advantage, clamped to ±5, for all its tokens. */
    static float[][] perToken(Group group, IntToDoubleFunction advantage) {
        float[][] advantages = new float[group.size()][];
        for (int i = 0; i < advantages.length; i++) {
            advantages[i] = new float[group.completions().get(i).length()];
            Arrays.fill(advantages[i], (float) Math.max(-LIMIT, Math.min(LIMIT, advantage.applyAsDouble(i))));
        }
        return advantages;
    }
}
