package org.waggle.driver.train.rollout;

import java.io.Serializable;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.waggle.common.arrow.ScoredGroupCodec;
import org.waggle.common.data.Moments;
import org.waggle.common.data.ScoredGroup;
import org.waggle.common.spi.AdvantageEstimator;
import org.waggle.common.spi.Batch;
import org.waggle.driver.train.plan.Step;
import org.waggle.driver.train.stage.ScoreStage.Scored;
import org.waggle.executor.learn.advantage.CriticEstimator;
import org.waggle.executor.learn.advantage.MappableBatch;
import org.waggle.executor.learn.gradient.CriticValues;
import org.waggle.executor.learn.gradient.TokenCounter;

/**
 * Initialises and measures the critics of a phase, one per node.
 *
 * @param phase the RL phase, which need not use a critic
 * @param nodes number of nodes
 */
record Critics(RolloutPhase phase, int nodes) {
    /**
     * Returns the initial value-head bias of each node whose head is new and so predicts 0 everywhere. The bias is the
     * first batch's mean reward minus the mean value of any initial critic. Learning it would take thousands of
     * updates, because AdamW moves a bias by about the learning rate per update. Empty if returns are normalized, since
     * they are then already centred.
     */
    Map<Integer, Float> initialBiases(Step step, Scored scored) {
        if (phase.advantage() instanceof CriticEstimator estimator && estimator.normalizedReturns()) {
            return Map.of();
        }
        Map<Integer, Float> biases = new TreeMap<>();
        for (int node = 0;
                node < nodes && step.inPhase() == 1 && phase.objective().valueBias();
                node++) {
            Batch batch = scored.of(node, List.of());
            Moments values = batch.tokenMoments(CriticValues::ofHead);
            if (values.count() > 0 && values.mean() == 0 && values.squares() == 0) {
                double initial = phase.advantage().initialCritic().isEmpty()
                        ? 0
                        : batch.tokenMoments(CriticValues::of).mean();
                biases.put(node, (float) (Moments.ofRewards(batch.groups()).mean() - initial));
            }
        }
        return biases;
    }

    /** Returns the scored groups with each node's bias added to its critic's value predictions. */
    static Scored withBiases(Map<Integer, Float> biases, Scored scored) {
        if (biases.isEmpty()) {
            return scored;
        }
        var batches = scored.batches()
                .map(batch -> ScoredGroupCodec.encode(ScoredGroupCodec.decode(batch).stream()
                        .map(group -> CriticValues.shifted(
                                group, biases.getOrDefault(group.group().id().node(), 0f)))
                        .toList()));
        return new Scored(batches, scored.summaries(), List.of(scored), () -> {});
    }

    /**
     * Returns {@code critic/explained_variance}, 1 - Var(return - value) / Var(return) over the tokens of a batch that
     * the critic has not trained on yet, averaged over nodes. Empty without a critic, or if all returns are equal.
     */
    Map<String, Double> metrics(Scored scored, IntFunction<AdvantageEstimator> fitted) {
        if (!phase.advantage().usesCritic()) {
            return Map.of();
        }
        OptionalDouble explained = IntStream.range(0, nodes)
                .mapToDouble(node -> explainedVariance(scored.of(node, List.of()), fitted.apply(node)))
                .filter(Double::isFinite)
                .average();
        return explained.isPresent() ? Map.of("critic/explained_variance", explained.getAsDouble()) : Map.of();
    }

    private static double explainedVariance(MappableBatch batch, AdvantageEstimator estimator) {
        List<Fit> fits = batch.map(group -> Fit.of(estimator, group));
        Moments returns = fits.stream().map(Fit::returns).reduce(Moments.NONE, Moments::and);
        Moments errors = fits.stream().map(Fit::errors).reduce(Moments.NONE, Moments::and);
        // Equal returns still differ by float32 rounding.
        return returns.deviation() <= 1e-6 * Math.max(1, Math.abs(returns.mean()))
                ? Double.NaN
                : 1 - errors.squares() / returns.squares();
    }

    /** The returns and the critic's errors, over a group's trained tokens. */
    private record Fit(Moments returns, Moments errors) implements Serializable {
        static Fit of(AdvantageEstimator estimator, ScoredGroup group) {
            ScoredGroup rewarded = group.at(group.places());
            float[][] errors = minus(CriticValues.of(rewarded), estimator.returns(rewarded));
            float[][] returns = minus(CriticEstimator.valuesOf(estimator, rewarded), errors);
            return new Fit(TokenCounter.moments(group, any -> returns), TokenCounter.moments(group, any -> errors));
        }
    }

    /** Subtracts {@code right} from {@code left} in place, and returns {@code left}. */
    private static float[][] minus(float[][] left, float[][] right) {
        for (int index = 0; index < left.length; index++) {
            for (int token = 0; token < left[index].length; token++) {
                left[index][token] -= right[index][token];
            }
        }
        return left;
    }
}
