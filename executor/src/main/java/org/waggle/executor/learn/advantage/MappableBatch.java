package org.waggle.executor.learn.advantage;

import java.io.Serializable;
import java.util.List;
import org.waggle.common.data.ScoredGroup;
import org.waggle.common.spi.Batch;

/**
 * A batch that can apply an arbitrary function to each of its scored groups. Every batch in a training run implements
 * this interface.
 */
public interface MappableBatch extends Batch {
    /** A small, serializable statistic of a group, evaluated on executors. */
    @FunctionalInterface
    interface Statistic<T> extends Serializable {
        /** Computes this statistic for one group. The group can include completions that are marked as dropped. */
        T of(ScoredGroup group);
    }

    /** Returns each group's statistic in the order of their ids, whatever the partitioning. Takes one pass. */
    <T> List<T> map(Statistic<T> statistic);
}
