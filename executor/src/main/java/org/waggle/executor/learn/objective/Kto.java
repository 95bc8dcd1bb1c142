package org.waggle.executor.learn.objective;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.DoubleSupplier;
import java.util.stream.IntStream;
import org.waggle.common.data.BatchTotals;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.TrainingItem;
import org.waggle.common.data.WeightedSums;
import org.waggle.common.failure.Check;
import org.waggle.common.spi.ItemLoss;
import org.waggle.common.spi.ItemLoss.Derivatives;
import org.waggle.common.spi.TokenArrays;

/**
 * Kahneman-Tversky Optimization. With r a completion's summed policy-to-reference log-ratio, and y its label:
 *
 * <pre>
 * z    = max(0, mean r of the item's mismatched sequences), a constant in the gradient
 * loss = y desirable-weight (1 - σ(beta (r - z))) + (1 - y) undesirable-weight (1 - σ(beta (z - r)))
 * </pre>
 *
 * The loss and the metrics are averaged within each item, and then over the items, as TRL does with micro-batches.
 *
 * <p>Papers: KTO (arXiv:2402.01306, equation 8). With z = 0 it is the unpaired form of APO-zero (arXiv:2408.06266).
 */
@Doc("The KTO loss: raises the policy-to-reference log-ratio of desirable completions above an estimate of the KL"
        + " divergence, and lowers that of undesirable ones below it.")
public record Kto(
        @Default("0.1") @Doc("KTO beta, > 0. Higher values keep the policy closer to the reference model.")
        double beta,

        @Default("1") @Doc("Weight of the loss on desirable completions, >= 0.")
        double desirableWeight,

        @Default("1") @Doc("Weight of the loss on undesirable completions, >= 0.")
        double undesirableWeight,

        @Default("true")
        @Doc(
                "Whether the weights are scaled so that both labels of a dataset count equally; false if you set a weight.")
        boolean balanced,

        @Default("true")
        @Doc(
                "Whether log-ratios are measured from the KL estimate; false measures them from 0, as TRL's apo_zero_unpaired does.")
        boolean klBaseline,

        @Default("8")
        @Doc(
                "Completions that share one KL estimate and one forward pass, as TRL's per_device_train_batch_size; >= 2 with kl-baseline.")
        int klBatchSize)
        implements UnpairedObjective {
    private static final double MOST_UNEVEN = 1.33;

    public Kto {
        Check.positive("beta", beta);
        Check.nonNegative("desirable-weight", desirableWeight);
        Check.nonNegative("undesirable-weight", undesirableWeight);
        Check.that(
                klBatchSize >= (klBaseline ? 2 : 1),
                "kl-batch-size",
                klBatchSize,
                klBaseline ? "must be >= 2: the KL estimate gives each prompt another's completion" : "must be >= 1");
    }

    @Override
    public boolean usesReference() {
        return true;
    }

    @Override
    public int completionsPerItem() {
        return klBatchSize;
    }

    @Override
    public boolean readsMismatched() {
        return klBaseline;
    }

    /**
     * The paper wants the desirable rows to weigh 1 to 1.33 times as much as the others. Real data are never exactly
     * balanced, so the same factor is allowed in the other direction.
     */
    @Override
    public Kto forLabels(DoubleSupplier desirableShare) {
        double share = balanced ? desirableShare.getAsDouble() : 0.5;
        double rarer = Math.min(share, 1 - share);
        if (rarer == 0 || 1 - rarer <= MOST_UNEVEN * rarer) {
            return this;
        }
        // The mean weight of a row stays the same, and with it the scale of the loss.
        return new Kto(
                beta,
                desirableWeight / (2 * share),
                undesirableWeight / (2 - 2 * share),
                false,
                klBaseline,
                klBatchSize);
    }

    @Override
    public ItemLoss loss(TrainingItem item, List<TokenArrays> sequences, BatchTotals totals) {
        List<TokenArrays> labelled = sequences.stream().filter(Kto::isLabelled).toList();
        double kl = klEstimate(sequences);
        double loss = 0;
        List<Derivatives> derivatives = new ArrayList<>();
        for (TokenArrays sequence : sequences) {
            if (!isLabelled(sequence)) {
                derivatives.add(Derivatives.zeros(sequence.length()));
                continue;
            }
            double weight = item.weight() / totals.items() / labelled.size();
            double desirable = weight * desirableWeight * label(sequence);
            double undesirable = weight * undesirableWeight * (1 - label(sequence));
            double margin = beta * (PairSide.of(sequence).gain() - kl);
            double above = Logistic.sigmoid(margin);
            double below = Logistic.sigmoid(-margin);
            loss += desirable * below + undesirable * above;
            derivatives.add(PairSide.derivatives(sequence, (undesirable - desirable) * beta * above * below));
        }
        return new ItemLoss(loss, derivatives, labelled.isEmpty() ? new WeightedSums() : report(labelled, kl));
    }

    private static boolean isLabelled(TokenArrays sequence) {
        return sequence.trainedTokens() > 0;
    }

    private static double label(TokenArrays sequence) {
        return sequence.advantage()[0];
    }

    private static double klEstimate(List<TokenArrays> sequences) {
        double mean = sequences.stream()
                .filter(sequence -> !isLabelled(sequence))
                .mapToDouble(mismatched -> IntStream.range(0, mismatched.length())
                        .filter(token -> mismatched.advantage()[token] > 0)
                        .mapToDouble(token ->
                                (double) mismatched.logp()[token] - mismatched.refLogp()[token])
                        .sum())
                .average()
                .orElse(0);
        return Math.max(0, mean);
    }

    private WeightedSums report(List<TokenArrays> labelled, double kl) {
        WeightedSums own = new WeightedSums().add("kl", kl, 1);
        for (TokenArrays sequence : labelled) {
            PairSide side = PairSide.of(sequence);
            String kind = label(sequence) >= 0.5 ? "chosen" : "rejected";
            own.add("rewards/" + kind, beta * side.gain(), 1).add("logps/" + kind, side.logp(), 1);
            own.add("labels/mean", label(sequence), 1);
            new TokenMetrics().report(sequence, own);
        }
        Map<String, Double> means = own.means();
        WeightedSums sums = new WeightedSums();
        means.forEach((name, mean) -> sums.add(name, mean, 1));
        Double chosen = means.get("rewards/chosen");
        Double rejected = means.get("rewards/rejected");
        return chosen == null || rejected == null ? sums : sums.add("rewards/margins", chosen - rejected, 1);
    }
}
