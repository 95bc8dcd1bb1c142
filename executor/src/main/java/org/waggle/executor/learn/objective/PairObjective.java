package org.waggle.executor.learn.objective;

import java.util.List;
import org.waggle.common.data.BatchTotals;
import org.waggle.common.data.TrainingItem;
import org.waggle.common.data.WeightedSums;
import org.waggle.common.failure.RunException;
import org.waggle.common.spi.ItemLoss;
import org.waggle.common.spi.Objective;
import org.waggle.common.spi.TokenArrays;

/**
 * An objective over preference pairs, chosen sequence first: the mean of the pair losses, each times its item's weight.
 * Reports {@code rewards/*} (see {@link #reward}), {@code logps/*}, and how often the chosen sequence has the higher
 * reward.
 */
public interface PairObjective extends Objective {
    /**
     * Loss of one pair.
     *
     * @param loss before averaging
     * @param chosenSlope derivative with respect to the chosen sequence's summed log-probability
     * @param rejectedSlope the same for the rejected sequence
     */
    record PairLoss(double loss, double chosenSlope, double rejectedSlope) {}

    /** Returns the loss L of one pair whose chosen sequence is certainly the better one. */
    PairLoss pairLoss(PairSide chosen, PairSide rejected);

    /**
     * Returns the loss of one pair: label × L(chosen, rejected) + (1 - label) × L(rejected, chosen).
     *
     * @param label probability that the chosen sequence is the better one; 1 for a hard label
     */
    default PairLoss pairLoss(PairSide chosen, PairSide rejected, double label) {
        PairLoss stated = pairLoss(chosen, rejected);
        if (label == 1) {
            return stated;
        }
        PairLoss swapped = pairLoss(/* chosen= */ rejected, /* rejected= */ chosen);
        return new PairLoss(
                label * stated.loss() + (1 - label) * swapped.loss(),
                label * stated.chosenSlope() + (1 - label) * swapped.rejectedSlope(),
                label * stated.rejectedSlope() + (1 - label) * swapped.chosenSlope());
    }

    /** Returns a sequence's implicit reward. */
    double reward(PairSide side);

    @Override
    default boolean comparesPairs() {
        return true;
    }

    @Override
    default ItemLoss loss(TrainingItem item, List<TokenArrays> sequences, BatchTotals totals) {
        if (sequences.size() != 2) {
            throw RunException.input(
                    "Invalid training item of group %s: %d sequences (must be 2: chosen and rejected)",
                    item.group(), sequences.size());
        }
        PairSide chosen = PairSide.of(sequences.get(0));
        PairSide rejected = PairSide.of(sequences.get(1));
        PairLoss pair = pairLoss(chosen, rejected, item.label());
        double weight = item.weight() / totals.items();
        return new ItemLoss(
                weight * pair.loss(),
                List.of(
                        PairSide.derivatives(sequences.get(0), weight * pair.chosenSlope()),
                        PairSide.derivatives(sequences.get(1), weight * pair.rejectedSlope())),
                report(chosen, rejected));
    }

    private WeightedSums report(PairSide chosen, PairSide rejected) {
        double margin = reward(chosen) - reward(rejected);
        return new WeightedSums()
                .add("logps/chosen", chosen.logp(), 1)
                .add("logps/rejected", rejected.logp(), 1)
                .add("rewards/chosen", reward(chosen), 1)
                .add("rewards/rejected", reward(rejected), 1)
                .add("rewards/margins", margin, 1)
                .add("rewards/accuracies", margin > 0 ? 1 : 0, 1);
    }
}
