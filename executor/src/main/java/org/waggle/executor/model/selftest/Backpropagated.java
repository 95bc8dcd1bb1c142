package org.waggle.executor.model.selftest;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.waggle.executor.engine.GradientAccumulator;
import org.waggle.executor.engine.ParameterLayout.Parameter;
import org.waggle.executor.engine.Policy;
import org.waggle.executor.engine.TokenBatch;
import org.waggle.executor.engine.TokenDerivatives;
import org.waggle.executor.engine.TokenScores;

/**
 * The results of the self-test's forward and backward pass. Its fixed batch has completions of uneven length that share
 * a prompt, and one completion with its own prompt.
 *
 * @param scores result of the forward pass
 * @param gradient [trained parameters]
 */
record Backpropagated(TokenScores scores, float[] gradient) {
    /** Runs the forward and backward pass. The gradient also stays in the accumulator. */
    static Backpropagated by(TinyModel model, GradientAccumulator sum) {
        List<int[]> uneven = List.of(TinyModel.tokens(3, 21), TinyModel.tokens(4, 2), TinyModel.tokens(5, 8));
        TokenBatch batch = TokenBatch.of(List.of(
                new TokenBatch.Family(TinyModel.tokens(2, 11 + model.extraTokens()), uneven),
                new TokenBatch.Family(TinyModel.tokens(6, 4), List.of(TinyModel.tokens(7, 13)))));
        TokenScores scores = sum.add(batch, 0.9, scored -> derivatives(batch.scored()));
        float[] gradient = new float[(int) model.spec().parameters()];
        sum.slice(0, gradient.length).get(gradient);
        return new Backpropagated(scores, gradient);
    }

    /**
     * Returns the forward and backward errors against a reference model. Each parameter's gradient is compared
     * separately, so that a large matrix cannot hide an error in a norm weight or bias.
     */
    Map<Stage, Double> errors(TinyModel model, Policy reference) {
        try (GradientAccumulator sum = reference.accumulator()) {
            Backpropagated expected = by(model, sum);
            double forward = Math.max(
                    Errors.largest(scores.logp(), expected.scores.logp()),
                    Errors.largest(scores.entropy(), expected.scores.entropy()));
            double backward = model.spec().trained().stream()
                    .mapToDouble(parameter -> Errors.relative(gradientOf(parameter), expected.gradientOf(parameter)))
                    .max()
                    .orElseThrow();
            return Map.of(Stage.FORWARD, forward, Stage.BACKWARD, backward);
        }
    }

    private float[] gradientOf(Parameter parameter) {
        return Arrays.copyOfRange(gradient, (int) parameter.offset(), (int) (parameter.offset() + parameter.size()));
    }

    private static TokenDerivatives derivatives(int tokens) {
        TokenDerivatives derivatives = new TokenDerivatives(new float[tokens], new float[tokens]);
        for (int i = 0; i < tokens; i++) {
            derivatives.logp()[i] = i % 3 == 0 ? 1 : -0.5f;
            derivatives.entropy()[i] = -0.25f;
        }
        return derivatives;
    }
}
