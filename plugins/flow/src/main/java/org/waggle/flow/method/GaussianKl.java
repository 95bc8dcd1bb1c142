package org.waggle.flow.method;

import java.util.ArrayList;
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
import org.waggle.flow.schedule.Vectors;

/**
 * Adds the closed-form KL divergence of each step from the reference policy's, per dimension, as Flow-GRPO does
 * (arXiv:2505.05470): coefficient × mean((μ - μ_ref)²) / (2 std²), averaged over the trained tokens with the sampler's
 * step weights.
 */
@Doc("Diffusion: adds the exact KL divergence between the policy's and the reference's denoising steps to another"
        + " loss.")
public record GaussianKl(
        @Default("{type: clipped-ratio, clip-low: 1e-4, clip-high: 1e-4}") @Doc("The loss that it is added to.")
        Objective objective,

        @Default("0.04") @Doc("KL coefficient (beta), >= 0; 0 needs no reference model.")
        double klCoefficient)
        implements Objective, DiffusionOnly {
    public GaussianKl {
        Check.that(objective.values() == 0, "objective", "one that reads values", "must be a policy-only objective");
        Check.nonNegative("kl-coefficient", klCoefficient);
    }

    @Override
    public ItemLoss loss(TrainingItem item, List<TokenArrays> sequences, BatchTotals totals) {
        ItemLoss inner = objective.loss(item, sequences, totals);
        double weight = klCoefficient * item.weight() / totals.tokens();
        double divergence = 0;
        List<Derivatives> derivatives = new ArrayList<>();
        for (int i = 0; i < sequences.size(); i++) {
            TokenArrays sequence = sequences.get(i);
            float[] slopes = Vectors.of(
                    sequence.length() + 1,
                    token -> token < sequence.length() && sequence.trained()[token] ? weight : 0);
            // The divergence of an untrained token is 0.
            divergence += IntStream.range(0, sequence.length())
                    .mapToDouble(token -> sequence.values()[0][token])
                    .sum();
            Derivatives own = inner.derivatives().get(i);
            derivatives.add(new Derivatives(own.logp(), own.entropy(), new float[][] {slopes}));
        }
        WeightedSums sums = klCoefficient > 0 ? inner.sums().add("kl", divergence, item.trainedTokens()) : inner.sums();
        return new ItemLoss(inner.loss() + weight * divergence, derivatives, sums);
    }

    @Override
    public int values() {
        return 1;
    }

    @Override
    public boolean trainsValueHead() {
        return false;
    }

    @Override
    public boolean usesReference() {
        return klCoefficient > 0 || objective.usesReference();
    }

    @Override
    public boolean comparesPairs() {
        return objective.comparesPairs();
    }
}
