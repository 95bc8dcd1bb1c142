package org.waggle.executor.learn.gradient;

import java.util.Arrays;
import java.util.List;
import org.waggle.common.data.TrainingItem;
import org.waggle.common.spi.TokenArrays;

/**
 * A training item with the model outputs that its loss needs.
 *
 * @param sequences the per-token arrays of each completion, in the item's order
 */
record ItemScores(TrainingItem item, List<TokenArrays> sequences) {
    /** Describes the item for error messages. */
    String about() {
        return "group %s, samples %s".formatted(item.group(), Arrays.toString(item.samples()));
    }
}
