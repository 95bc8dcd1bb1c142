package org.waggle.research.objective;

import java.util.List;
import java.util.stream.Stream;
import org.waggle.common.data.BatchTotals;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.TrainingItem;
import org.waggle.common.failure.Check;
import org.waggle.common.failure.RunException;
import org.waggle.common.spi.ItemLoss;
import org.waggle.common.spi.Objective;
import org.waggle.common.spi.TokenArrays;
import org.waggle.executor.learn.objective.Dpo;
import org.waggle.executor.learn.objective.PairSide;

/**
 * DPO that encourages exploration by making the policy's typical completion less likely:
 *
 * <pre>loss = DPO's loss of the pair + alpha × beta × (logp - ref logp of the typical completion)</pre>
 *
 * <p>Paper: SELM (arXiv:2405.19332, equation 4.2), which uses the reference policy's most likely completion; here it is
 * sampled, as in the paper's expectation. If it belongs to the pair, it gets both gradients; {@code typical/in-pair}
 * reports how often. The second term has no lower bound, and {@code rewards/typical} shows if it diverges. With alpha 0
 * this is plain DPO.
 */
@Doc("DPO with an exploration term that lowers the likelihood of the policy's typical completion (SELM).")
public record Selm(
        @Default("0.01") @Doc("DPO beta, > 0. Higher values keep the policy closer to the reference model.")
        double beta,

        @Default("0.001")
        @Doc("Weight of the exploration term: 0 is DPO, and negative values favour the typical completion.")
        double alpha)
        implements Objective {
    public Selm {
        Check.positive("beta", beta);
        Check.that(Double.isFinite(alpha), "alpha", alpha, "must be finite");
    }

    @Override
    public boolean usesReference() {
        return true;
    }

    @Override
    public boolean comparesPairs() {
        return true;
    }

    @Override
    public boolean comparesTypical() {
        return alpha != 0;
    }

    @Override
    public ItemLoss loss(TrainingItem item, List<TokenArrays> sequences, BatchTotals totals) {
        Dpo dpo = new Dpo(beta);
        if (!comparesTypical()) {
            return dpo.loss(item, sequences, totals);
        }
        if (sequences.size() != 3) {
            throw RunException.input(
                    "Invalid training item of group %s: %d sequences (must be 3: a pair and a completion from the policy)",
                    item.group(), sequences.size());
        }
        ItemLoss pair = dpo.loss(item, sequences.subList(0, 2), totals);
        TokenArrays last = sequences.get(2);
        PairSide typical = PairSide.of(last);
        double weight = item.weight() / totals.items() * alpha;
        int[] samples = item.samples();
        boolean isInPair = samples[2] == samples[0] || samples[2] == samples[1];
        return new ItemLoss(
                pair.loss() + weight * dpo.reward(typical),
                Stream.concat(pair.derivatives().stream(), Stream.of(PairSide.derivatives(last, weight * beta)))
                        .toList(),
                pair.sums()
                        .add("logps/typical", typical.logp(), 1)
                        .add("rewards/typical", dpo.reward(typical), 1)
                        .add("typical/in-pair", isInPair ? 1 : 0, 1));
    }
}
