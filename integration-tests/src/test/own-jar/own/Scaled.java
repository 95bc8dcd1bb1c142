package own;

import java.util.ArrayList;
import java.util.List;
import org.waggle.common.data.BatchTotals;
import org.waggle.common.data.Doc;
import org.waggle.common.data.TrainingItem;
import org.waggle.common.data.WeightedSums;
import org.waggle.common.spi.ItemLoss;
import org.waggle.common.spi.Objective;
import org.waggle.common.spi.TokenArrays;

@Doc("The likelihood, weighed by the advantage, times a factor.")
public record Scaled(@Doc("The factor.") double factor) implements Objective {
    @Override
    public ItemLoss loss(TrainingItem item, List<TokenArrays> sequences, BatchTotals totals) {
        double loss = 0;
        List<ItemLoss.Derivatives> all = new ArrayList<>();
        for (TokenArrays sequence : sequences) {
            ItemLoss.Derivatives slopes = ItemLoss.Derivatives.zeros(sequence.length());
            for (int token = 0; token < sequence.length(); token++) {
                double weight = factor * sequence.advantage()[token] / totals.tokens();
                loss -= weight * sequence.logp()[token];
                slopes.logp()[token] = (float) -weight;
            }
            all.add(slopes);
        }
        return new ItemLoss(loss, all, new WeightedSums().add("own/factor", factor, 1));
    }
}
