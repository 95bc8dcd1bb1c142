package org.waggle.executor.learn.objective;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.waggle.common.spi.ItemLoss;
import org.waggle.common.spi.ItemLoss.Derivatives;
import org.waggle.common.spi.TokenArrays;

/** Subtracts a weighted sum of token entropies from a loss. */
public final class EntropyTerm {
    private EntropyTerm() {}

    /**
     * Returns the loss minus Σ weight × entropy over the trained tokens.
     *
     * @param weights weight of each token of a sequence, [tokens]; treated as constant in the gradient
     */
    public static ItemLoss subtractedFrom(
            ItemLoss inner, List<TokenArrays> sequences, Function<TokenArrays, double[]> weights) {
        double loss = inner.loss();
        List<Derivatives> derivatives = new ArrayList<>();
        for (int i = 0; i < sequences.size(); i++) {
            TokenArrays sequence = sequences.get(i);
            Derivatives slopes = inner.derivatives().get(i);
            float[] entropySlopes = slopes.entropy().clone();
            double[] own = weights.apply(sequence);
            for (int token = 0; token < sequence.length(); token++) {
                if (sequence.trained()[token]) {
                    loss -= own[token] * sequence.entropy()[token];
                    entropySlopes[token] -= (float) own[token];
                }
            }
            derivatives.add(new Derivatives(slopes.logp(), entropySlopes, slopes.values(), slopes.divergence()));
        }
        return new ItemLoss(loss, derivatives, inner.sums());
    }
}
