package org.waggle.executor.learn.objective;

import java.util.Arrays;
import org.waggle.common.data.Seed;
import org.waggle.common.data.TrainingItem;
import org.waggle.common.data.TrainingSequence;

/**
 * Online bootstrap weights, which simulate each head resampling the data with replacement (Oza and Russell, AISTATS
 * 2001). The seed derives from the item's tokens, so an item always gets the same weights.
 */
final class Bootstrap {
    private static final Seed SEED = new Seed(0).at("bootstrap");

    private Bootstrap() {}

    /** Returns an item's count in a head's bootstrap sample: Poisson-distributed with mean 1. */
    static int times(TrainingItem item, int head) {
        Seed own = SEED.at(head);
        for (TrainingSequence sequence : item.sequences()) {
            own = own.at(Arrays.hashCode(sequence.promptTokens())).at(Arrays.hashCode(sequence.tokens()));
        }
        double draw = own.uniform();
        int times = 0;
        double probability = Math.exp(-1);
        while (draw >= probability && probability > 0) {
            draw -= probability;
            times++;
            probability /= times;
        }
        return times;
    }
}
