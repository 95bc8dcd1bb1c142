package org.waggle.executor.learn.objective;

import java.util.List;
import java.util.stream.IntStream;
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

/**
 * The Bradley-Terry loss, which trains a reward model to score the chosen text above the rejected one. With the score v
 * at the last token, the probability p that the pair's label is correct, and its margin m:
 *
 * <pre>
 * h    = chosen v - rejected v - m
 * loss = -p log σ(h) - (1 - p) log σ(-h) + center-coefficient × (sum of both v)²
 * </pre>
 *
 * <p>With several heads, each trains on its own bootstrap sample and their losses are averaged. They disagree where the
 * data are inconclusive. Papers: InstructGPT (arXiv:2203.02155, equation 1); bootstrapped DQN (arXiv:1602.04621) for
 * the heads; Secrets of RLHF II (arXiv:2401.06080) for the adaptive margin.
 */
@Doc("The Bradley-Terry reward modeling loss: -log sigmoid(chosen score - rejected score).")
public record BradleyTerry(
        @Default("1")
        @Doc("Number of score heads, each trained on a bootstrap sample of the pairs. They share all other weights;"
                + " to estimate uncertainty, use separate models in an ensemble reward.")
        int heads,

        @Default("0") @Doc("Weight of (chosen score + rejected score)², which centers the scores on 0, >= 0.")
        double centerCoefficient)
        implements Objective {
    private static final int MAX_HEADS = 64;

    public BradleyTerry {
        Check.that(heads >= 1 && heads <= MAX_HEADS, "heads", heads, "must be in [1, %d]".formatted(MAX_HEADS));
        Check.nonNegative("center-coefficient", centerCoefficient);
    }

    /** Creates the loss for a single reward head, which trains on every pair once, without bootstrap resampling. */
    public BradleyTerry() {
        this(1, 0);
    }

    /**
     * Validates that the {@code objective} setting of a wrapping loss is a pairwise reward modeling loss with one head.
     */
    public static void require(Objective objective) {
        Check.that(
                objective.comparesPairs() && objective.values() == 1,
                "objective",
                "one for another kind of model",
                "must be a reward modeling loss with one head, such as bradley-terry");
    }

    @Override
    public int values() {
        return heads;
    }

    @Override
    public boolean comparesPairs() {
        return true;
    }

    @Override
    public ItemLoss loss(TrainingItem item, List<TokenArrays> sequences, BatchTotals totals) {
        TokenArrays chosen = sequences.get(0);
        TokenArrays rejected = sequences.get(1);
        Derivatives ofChosen = zeros(chosen);
        Derivatives ofRejected = zeros(rejected);
        double loss = 0;
        for (int head = 0; head < heads; head++) {
            double margin = end(chosen, head) - end(rejected, head) - item.margin();
            double weight =
                    item.weight() / totals.items() * (heads == 1 ? 1 : (double) Bootstrap.times(item, head) / heads);
            double sum = end(chosen, head) + end(rejected, head);
            loss += weight * (Logistic.loss(margin, item.label()) + centerCoefficient * sum * sum);
            double slope = Logistic.slope(margin, item.label());
            double centering = 2 * centerCoefficient * sum;
            ofChosen.values()[head][chosen.length()] = (float) (weight * (centering + slope));
            ofRejected.values()[head][rejected.length()] = (float) (weight * (centering - slope));
        }
        double likesChosen = mean(chosen);
        double likesRejected = mean(rejected);
        return new ItemLoss(
                loss,
                List.of(ofChosen, ofRejected),
                new WeightedSums()
                        .add("rewards/chosen", likesChosen, 1)
                        .add("rewards/rejected", likesRejected, 1)
                        .add("rewards/margins", likesChosen - likesRejected, 1)
                        .add("rewards/accuracies", likesChosen > likesRejected ? 1 : 0, 1));
    }

    /** Returns a head's score for the whole sequence. */
    public static double end(TokenArrays sequence, int head) {
        return sequence.values()[head][sequence.length()];
    }

    private double mean(TokenArrays sequence) {
        return IntStream.range(0, heads)
                .mapToDouble(head -> end(sequence, head))
                .average()
                .orElse(0);
    }

    /** Returns zero derivatives for a sequence's tokens and for each head's values. */
    public Derivatives zeros(TokenArrays sequence) {
        int tokens = sequence.length();
        return new Derivatives(new float[tokens], new float[tokens], new float[heads][tokens + 1]);
    }
}
