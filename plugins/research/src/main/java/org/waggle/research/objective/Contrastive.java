package org.waggle.research.objective;

import java.util.Arrays;
import java.util.List;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import org.waggle.common.data.BatchTotals;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Seed;
import org.waggle.common.data.TrainingItem;
import org.waggle.common.failure.Check;
import org.waggle.common.spi.ItemLoss;
import org.waggle.common.spi.ItemLoss.Derivatives;
import org.waggle.common.spi.Objective;
import org.waggle.common.spi.TokenArrays;
import org.waggle.executor.learn.objective.BradleyTerry;
import org.waggle.executor.learn.objective.Logistic;
import org.waggle.executor.learn.objective.ObjectiveWrapper;

/**
 * Adds SimCSE's contrastive loss to a reward model's, as in Secrets of RLHF II (arXiv:2401.06080), so that the chosen
 * and the rejected text get distinct representations. For each of the two, h and h' are its final hidden state under
 * two dropout masks, and o' is the other text's h':
 *
 * <pre>loss += weight × mean of -log σ((cos(h, h') - cos(h, o')) / temperature)</pre>
 *
 * <p>The paper has dropout in every layer, and takes the whole batch as negatives. Here the only negative is in the
 * pair, so the gradient does not depend on how a batch is split.
 */
@Doc(
        "Adds to a reward model's loss a contrastive term that separates the hidden states of the chosen and the rejected text (SimCSE).")
public record Contrastive(
        @Default("bradley-terry") @Doc("The reward modeling loss that it is added to.")
        Objective objective,

        @Default("1") @Doc("Weight of the contrastive term, >= 0.")
        double weight,

        @Default("0.05") @Doc("Temperature of the cosine similarities, > 0.")
        double temperature,

        @Default("0.05") @Doc("Dropout probability of the final hidden state in each view, in [0, 1).")
        double dropout)
        implements ObjectiveWrapper {
    private static final Seed SEED = new Seed(0).at("contrastive");

    public Contrastive {
        BradleyTerry.require(objective);
        Check.nonNegative("weight", weight);
        Check.positive("temperature", temperature);
        Check.that(dropout >= 0 && dropout < 1, "dropout", dropout, "must be in [0, 1)");
    }

    @Override
    public boolean readsHiddenStates() {
        return true;
    }

    @Override
    public ItemLoss loss(TrainingItem item, List<TokenArrays> sequences, BatchTotals totals) {
        ItemLoss ranking = objective.loss(item, sequences, totals);
        List<Derivatives> derivatives = IntStream.range(0, 2)
                .mapToObj(side -> widened(ranking.derivatives().get(side), sequences.get(side)))
                .toList();
        Seed seed = item.group().under(SEED);
        List<View> views = IntStream.range(0, 4)
                .mapToObj(index -> view(sequences.get(index % 2), derivatives.get(index % 2), seed.at(index)))
                .toList();
        double share = weight * item.weight() / totals.items() / 2;
        double loss = ranking.loss();
        for (int side = 0; side < 2; side++) {
            View anchor = views.get(side);
            View positive = views.get(2 + side);
            View negative = views.get(3 - side);
            double margin = (anchor.cosine(positive) - anchor.cosine(negative)) / temperature;
            double slope = share * Logistic.slope(margin, 1) / temperature;
            anchor.backward(positive, slope);
            positive.backward(anchor, slope);
            anchor.backward(negative, -slope);
            negative.backward(anchor, -slope);
            loss += share * Logistic.loss(margin);
            ranking.sums()
                    .add("contrastive/loss", Logistic.loss(margin), 1)
                    .add("contrastive/similarity", anchor.cosine(negative), 1);
        }
        return new ItemLoss(loss, derivatives, ranking.sums());
    }

    /** Returns the derivatives, padded with rows of zeros to match the number of rows in {@code sequence.values()}. */
    private static Derivatives widened(Derivatives known, TokenArrays sequence) {
        float[][] rows = Arrays.copyOf(known.values(), sequence.values().length);
        for (int row = known.values().length; row < rows.length; row++) {
            rows[row] = new float[sequence.length() + 1];
        }
        return new Derivatives(known.logp(), known.entropy(), rows);
    }

    private View view(TokenArrays sequence, Derivatives derivatives, Seed seed) {
        float[][] rows = sequence.values();
        double[] masked = IntStream.range(values(), rows.length)
                .mapToDouble(row -> seed.at(row).uniform() < dropout ? 0 : rows[row][sequence.length()])
                .toArray();
        double norm =
                Math.max(1e-8, Math.sqrt(DoubleStream.of(masked).map(x -> x * x).sum()));
        return new View(
                DoubleStream.of(masked).map(x -> x / norm).toArray(),
                norm,
                Arrays.copyOfRange(derivatives.values(), values(), rows.length));
    }

    /**
     * A hidden state after dropout.
     *
     * @param unit the state scaled to unit length, [hidden]; 0 in dropped dimensions
     * @param derivatives the loss's derivatives with respect to the sequence's hidden states, [hidden][tokens + 1]
     */
    private record View(double[] unit, double norm, float[][] derivatives) {
        double cosine(View other) {
            return IntStream.range(0, unit.length)
                    .mapToDouble(i -> unit[i] * other.unit[i])
                    .sum();
        }

        /** Adds slope × ∂cos(this, other) / ∂this to the derivatives. */
        void backward(View other, double slope) {
            double cosine = cosine(other);
            for (int i = 0; i < unit.length; i++) {
                if (unit[i] != 0) {
                    derivatives[i][derivatives[i].length - 1] +=
                            (float) (slope * (other.unit[i] - cosine * unit[i]) / norm);
                }
            }
        }
    }
}
