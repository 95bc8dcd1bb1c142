package org.waggle.search.sampler;

import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;

/** A sampler that scores its candidates with a reward. */
interface RewardGuidedSampler extends GuidedSampler {
    @Default("\"\"")
    @Doc("Name of the reward that guides the search; empty for the composed reward.")
    String channel();

    @Override
    default boolean usesRewards() {
        return true;
    }

    @Override
    default String rewardChannel() {
        return channel();
    }
}
