package org.waggle.common.spi;

import java.util.List;
import org.waggle.common.data.WeightedSums;

/**
 * The loss of one training item, already divided by the batch's normaliser, with its derivatives.
 *
 * @param loss this item's additive contribution to the update's loss
 * @param derivatives for each sequence of the item
 * @param sums metrics, as weighted sums that add up over items
 */
public record ItemLoss(double loss, List<Derivatives> derivatives, WeightedSums sums) {
    /**
     * Derivatives of the loss for one sequence.
     *
     * @param logp ∂loss/∂logp, [tokens]; 0 for masked tokens
     * @param entropy ∂loss/∂entropy, [tokens]
     * @param values ∂loss/∂values, [values][tokens + 1]; [0][] for zeros
     * @param divergence ∂loss/∂divergence, [tokens]; empty for zeros
     */
    public record Derivatives(float[] logp, float[] entropy, float[][] values, float[] divergence) {
        /** Creates the derivatives of a loss that does not use a teacher's divergence. */
        public Derivatives(float[] logp, float[] entropy, float[][] values) {
            this(logp, entropy, values, new float[0]);
        }
        /** Creates the derivatives of a loss that does not use the value head. */
        public Derivatives(float[] logp, float[] entropy) {
            this(logp, entropy, new float[0][]);
        }

        /** Returns zeroed derivatives for the caller to fill. */
        public static Derivatives zeros(int tokens) {
            return new Derivatives(new float[tokens], new float[tokens]);
        }
    }

    public ItemLoss {
        derivatives = List.copyOf(derivatives);
    }
}
