package org.waggle.executor.score.reward;

import java.util.Set;
import org.waggle.common.data.Problem;
import org.waggle.common.spi.Reward;

/** A reward that scores through another reward, and inherits what that one needs and allows. */
public interface RewardWrapper extends Reward {
    /** Returns the wrapped reward. */
    Reward reward();

    @Override
    default Kind kind() {
        return reward().kind();
    }

    @Override
    default Set<String> neededColumns(Set<String> columns) {
        return reward().neededColumns(columns);
    }

    @Override
    default void validate(Problem problem) {
        reward().validate(problem);
    }

    @Override
    default boolean takesSourceColumns() {
        return reward().takesSourceColumns();
    }

    @Override
    default boolean hasTimeLimit() {
        return reward().hasTimeLimit();
    }

    @Override
    default int concurrentGroups() {
        return reward().concurrentGroups();
    }

    @Override
    default boolean judgesAlone() {
        return reward().judgesAlone();
    }

    @Override
    default boolean supports(String mediaType) {
        return reward().supports(mediaType);
    }
}
