package org.waggle.flow.method;

import java.util.List;
import org.waggle.common.data.BatchTotals;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.TrainingItem;
import org.waggle.common.spi.ItemLoss;
import org.waggle.common.spi.Objective;
import org.waggle.common.spi.TokenArrays;
import org.waggle.executor.learn.objective.Dpo;

/**
 * RPO's loss (arXiv:2407.12164): the denoising loss ℓ of a pair's first image, the reference, plus DPO on the changes
 * of both images' losses from the reference policy's:
 *
 * <pre>
 * d    = β ((ℓ⁰ - ℓ of the first) - (ℓ⁰ - ℓ of the second))
 * loss = ℓ of the first - y log σ(d) - (1 - y) log σ(-d)
 * </pre>
 */
@Doc("Diffusion: the denoising loss of a pair's first image, plus DPO on both images' denoising losses (RPO).")
public record RpoLoss(@Default("1") @Doc("DPO beta, > 0.") double beta) implements Objective, DiffusionOnly {
    public RpoLoss {
        new Dpo(beta, true);
    }

    @Override
    public ItemLoss loss(TrainingItem item, List<TokenArrays> sequences, BatchTotals totals) {
        Objective dpo = new Dpo(beta, true);
        ItemLoss preference = dpo.loss(item, sequences, totals);
        TokenArrays first = sequences.get(0);
        double weight = item.weight() / totals.items() / Math.max(1, first.trainedTokens());
        double loss = preference.loss();
        for (int token = 0; token < first.length(); token++) {
            if (first.trained()[token]) {
                loss -= weight * first.logp()[token];
                preference.derivatives().get(0).logp()[token] -= (float) weight;
            }
        }
        return new ItemLoss(loss, preference.derivatives(), preference.sums());
    }

    @Override
    public boolean usesReference() {
        return true;
    }

    @Override
    public boolean comparesPairs() {
        return true;
    }
}
