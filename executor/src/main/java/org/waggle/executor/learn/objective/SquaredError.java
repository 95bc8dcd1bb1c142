package org.waggle.executor.learn.objective;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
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
 * The loss of a multi-attribute reward model. After a completion's last token, value k regresses on rating k:
 *
 * <pre>loss = mean over completions of Σ_k (v_k - rating_k / scale)² / attributes</pre>
 *
 * A missing rating adds nothing, so datasets with different attributes can be mixed. Paper: Directional Preference
 * Alignment (arXiv:2402.18571).
 */
@Doc("Mean squared error for a reward model with one output for each rated attribute.")
public record SquaredError(
        @Doc("Attributes, which name both the task's rating columns and the model's labels.")
        List<String> attributes,

        @Default("1") @Doc("Divisor of the ratings, > 0, such as 4 for ratings from 0 to 4.")
        double scale)
        implements Objective {

    /** Attachment key of a sequence's ratings: floats, [attributes], with NaN for a missing rating. */
    public static final String RATINGS = "ratings";

    public SquaredError {
        attributes = List.copyOf(attributes);
        Check.that(
                !attributes.isEmpty() && Set.copyOf(attributes).size() == attributes.size(),
                "attributes",
                attributes,
                "must have at least one name, without duplicates");
        Check.positive("scale", scale);
    }

    @Override
    public int values() {
        return attributes.size();
    }

    @Override
    public ItemLoss loss(TrainingItem item, List<TokenArrays> sequences, BatchTotals totals) {
        double weight = item.weight() / totals.tokens() / values();
        double loss = 0;
        List<Derivatives> derivatives = new ArrayList<>();
        WeightedSums sums = new WeightedSums();
        for (int i = 0; i < sequences.size(); i++) {
            TokenArrays sequence = sequences.get(i);
            float[] ratings = requireNonNull(
                            item.sequences().get(i).attachments().get(RATINGS), RATINGS)
                    .floats();
            float[][] slopes = new float[values()][sequence.length() + 1];
            for (int token = 0; token < sequence.length(); token++) {
                for (int k = 0; k < values() && sequence.trained()[token]; k++) {
                    if (!Float.isNaN(ratings[k])) {
                        double error = sequence.values()[k][token + 1] - ratings[k] / scale;
                        loss += weight * error * error;
                        slopes[k][token + 1] = (float) (2 * weight * error);
                        sums.add("ratings/mse/" + attributes.get(k), error * error, 1);
                    }
                }
            }
            derivatives.add(new Derivatives(new float[sequence.length()], new float[sequence.length()], slopes));
        }
        return new ItemLoss(loss, derivatives, sums);
    }
}
