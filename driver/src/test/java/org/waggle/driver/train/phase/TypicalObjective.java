package org.waggle.driver.train.phase;

import java.util.List;
import org.waggle.common.data.BatchTotals;
import org.waggle.common.data.TrainingItem;
import org.waggle.common.spi.ItemLoss;
import org.waggle.common.spi.Objective;
import org.waggle.common.spi.TokenArrays;

/** A pairwise objective that may also ask for the policy's typical completion. It is planned for, but never trained. */
public record TypicalObjective(boolean comparesTypical) implements Objective {
    @Override
    public boolean usesReference() {
        return true;
    }

    @Override
    public boolean comparesPairs() {
        return true;
    }

    @Override
    public ItemLoss loss(TrainingItem item, List<TokenArrays> sequences, BatchTotals totals) {
        throw new UnsupportedOperationException();
    }
}
