package org.waggle.research.objective;

import java.util.List;
import java.util.Optional;
import org.waggle.common.data.BatchTotals;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.TrainingItem;
import org.waggle.common.data.WeightedSums;
import org.waggle.common.failure.Check;
import org.waggle.common.spi.ItemLoss;
import org.waggle.common.spi.ItemLoss.Derivatives;
import org.waggle.common.spi.Objective;
import org.waggle.common.spi.TokenArrays;
import org.waggle.executor.learn.objective.BradleyTerry;
import org.waggle.executor.learn.objective.Logistic;
import org.waggle.executor.learn.objective.ObjectiveWrapper;

/**
 * MetaRM, from Secrets of RLHF II (arXiv:2401.06080): trains a reward model on labelled pairs so that it also separates
 * the completions of a policy that has drifted from them. A pair with the label 0.5 counts as unlabelled. With its
 * score difference Δ, each update is:
 *
 * <pre>
 * θ' = θ + inner-learning-rate × ∇ Σ σ(|Δ|) / pairs       over the unlabelled pairs
 * θ  ← θ - AdamW(∇ loss at θ')                            over the labelled pairs
 * </pre>
 */
@Doc(
        "Computes a reward model's gradient on labelled pairs after a step that separates the unlabelled ones, whose label is 0.5 (MetaRM).")
public record MetaRm(
        @Default("bradley-terry") @Doc("The reward modeling loss of the labelled pairs.")
        Objective objective,

        @Default("1e-3") @Doc("Learning rate of the inner step, which is plain gradient ascent, >= 0.")
        double innerLearningRate)
        implements ObjectiveWrapper {
    private static final Activity ACTIVITY = new Activity(
            "unlabelled_ratio",
            3,
            "meta-rm trains like reward-model; sample two different completions per prompt, or add rows with a chosen_probability of 0.5");

    private static final double UNLABELLED = 0.5;

    public MetaRm {
        BradleyTerry.require(objective);
        Check.nonNegative("inner-learning-rate", innerLearningRate);
    }

    @Override
    public Optional<Activity> watchedActivity() {
        return Optional.of(ACTIVITY);
    }

    @Override
    public Optional<InnerStep> innerStep() {
        return Optional.of(new InnerStep(new Separation(), innerLearningRate));
    }

    @Override
    public ItemLoss loss(TrainingItem item, List<TokenArrays> sequences, BatchTotals totals) {
        boolean isUnlabelled = item.label() == UNLABELLED;
        ItemLoss loss = isUnlabelled
                ? new ItemLoss(
                        0,
                        derivatives(sequences, 0),
                        new WeightedSums().add("rewards/unlabelled_margins", Math.abs(margin(sequences)), 1))
                : objective.loss(item, sequences, totals);
        loss.sums().add(ACTIVITY.metric(), isUnlabelled ? 1 : 0, 1);
        return loss;
    }

    private static double margin(List<TokenArrays> pair) {
        return BradleyTerry.end(pair.get(0), 0) - BradleyTerry.end(pair.get(1), 0);
    }

    /**
     * Returns the derivatives for a pair's two sequences, given the loss's derivative {@code slope} with respect to
     * their score margin.
     */
    private static List<Derivatives> derivatives(List<TokenArrays> pair, double slope) {
        List<Derivatives> both = pair.stream().map(new BradleyTerry()::zeros).toList();
        both.get(0).values()[0][pair.get(0).length()] = (float) slope;
        both.get(1).values()[0][pair.get(1).length()] = (float) -slope;
        return both;
    }

    /**
     * The inner loss of MetaRM, which pushes apart the two scores of an unlabelled pair. It is the negative of the
     * paper's difference function J.
     */
    private record Separation() implements Objective {
        @Override
        public int values() {
            return 1;
        }

        @Override
        public ItemLoss loss(TrainingItem item, List<TokenArrays> sequences, BatchTotals totals) {
            double share = item.label() == UNLABELLED ? item.weight() / totals.items() : 0;
            double margin = margin(sequences);
            double separation = Logistic.sigmoid(Math.abs(margin));
            double slope = -share * Math.signum(margin) * separation * (1 - separation);
            return new ItemLoss(-share * separation, derivatives(sequences, slope), new WeightedSums());
        }
    }
}
