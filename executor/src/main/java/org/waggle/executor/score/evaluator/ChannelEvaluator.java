package org.waggle.executor.score.evaluator;

import java.util.Collection;
import java.util.List;
import org.waggle.common.spi.Evaluator;

/** An evaluator that reads only the reward channels that its settings name. */
public interface ChannelEvaluator extends Evaluator {
    /** Returns the reward channel that scores the completions. */
    String channel();

    /** Returns all the channels that it reads, by default only {@link #channel}. */
    default List<String> channels() {
        return List.of(channel());
    }

    @Override
    default boolean readsChannel(String name) {
        return channels().contains(name);
    }

    @Override
    default String objection(Collection<String> rewards) {
        return AtKEvaluator.findError(channels(), rewards);
    }
}
