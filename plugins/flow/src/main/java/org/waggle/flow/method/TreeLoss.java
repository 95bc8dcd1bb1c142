package org.waggle.flow.method;

import java.util.ArrayList;
import java.util.List;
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
import org.waggle.flow.denoise.Chain;

/**
 * The loss of Dynamic-TreeRPO with LayerTuning (arXiv:2509.23352), in the reading of {@code NoiseTree}. A step's clip
 * range widens with its advantage, and the sampler's auxiliary tokens add their regression loss:
 *
 * <pre>
 * ε    = clip-low + (clip-high - clip-low) σ(sensitivity × A)
 * loss = -min(ρ A, clip(ρ, 1 ± ε) A)    or    -tuning-weight × logp
 * </pre>
 */
@Doc("Diffusion: a clipped loss whose range grows with the advantage, plus regression on the best path"
        + " (Dynamic-TreeRPO).")
public record TreeLoss(
        @Default("5e-5") @Doc("Clip range at a very negative advantage, in (0, 1).")
        double clipLow,

        @Default("1.5e-4") @Doc("Clip range at a very positive advantage, in [clip-low, 1).")
        double clipHigh,

        @Default("1") @Doc("How fast the range moves between them with the advantage, >= 0.")
        double sensitivity,

        @Default("0.1") @Doc("Weight of the regression, >= 0.")
        double tuningWeight)
        implements Objective, DiffusionOnly {
    public TreeLoss {
        Check.that(clipLow > 0 && clipLow < 1, "clip-low", clipLow, "must be in (0, 1)");
        Check.that(clipHigh >= clipLow && clipHigh < 1, "clip-high", clipHigh, "must be in [clip-low, 1)");
        Check.nonNegative("sensitivity", sensitivity);
        Check.nonNegative("tuning-weight", tuningWeight);
    }

    @Override
    public ItemLoss loss(TrainingItem item, List<TokenArrays> sequences, BatchTotals totals) {
        double weight = item.weight() / totals.tokens();
        double loss = 0;
        List<Derivatives> derivatives = new ArrayList<>();
        for (int i = 0; i < sequences.size(); i++) {
            TokenArrays sequence = sequences.get(i);
            Derivatives own = Derivatives.zeros(sequence.length());
            for (int token = 0; token < sequence.length(); token++) {
                if (sequence.trained()[token]) {
                    boolean isAuxiliary = item.sequences().get(i).tokens()[token] == Chain.AUXILIARY_TOKEN;
                    Gain gain = isAuxiliary
                            ? new Gain(tuningWeight * sequence.logp()[token], tuningWeight)
                            : clipped(sequence, token);
                    loss -= weight * gain.value;
                    own.logp()[token] = (float) (-weight * gain.slope);
                }
            }
            derivatives.add(own);
        }
        return new ItemLoss(loss, derivatives, new WeightedSums());
    }

    private record Gain(double value, double slope) {}

    private Gain clipped(TokenArrays sequence, int token) {
        double advantage = sequence.advantage()[token];
        double range = clipLow + (clipHigh - clipLow) / (1 + Math.exp(-sensitivity * advantage));
        double ratio = Math.exp((double) sequence.logp()[token] - sequence.oldLogp()[token]);
        double bounded = Math.max(1 - range, Math.min(1 + range, ratio)) * advantage;
        return ratio * advantage <= bounded ? new Gain(ratio * advantage, ratio * advantage) : new Gain(bounded, 0);
    }
}
