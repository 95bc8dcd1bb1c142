package org.waggle.research.judge;

import java.util.Set;
import org.waggle.common.spi.Reward;

/** A reward that calls an LLM judge in a way of its own. */
interface JudgeWrapper extends Reward {
    /** A reward of type judge. */
    Reward judge();

    @Override
    default Kind kind() {
        return judge().kind();
    }

    @Override
    default Set<String> neededColumns(Set<String> columns) {
        return Set.of();
    }

    @Override
    default boolean hasTimeLimit() {
        return false;
    }

    @Override
    default int concurrentGroups() {
        return judge().concurrentGroups();
    }

    @Override
    default boolean judgesAlone() {
        return judge().judgesAlone();
    }
}
