package org.waggle.executor.score.reward.judge;

import org.waggle.common.spi.Reward;
import org.waggle.executor.score.reward.RewardWrapper;

/** A reward that wraps an LLM judge and customizes how it is called. */
public interface JudgeWrapper extends RewardWrapper {
    /** Returns the wrapped reward. */
    Reward judge();

    @Override
    default Reward reward() {
        return judge();
    }

    @Override
    default boolean hasTimeLimit() {
        return false;
    }
}
