package org.waggle.executor.score.evaluator;

import java.util.Collection;
import java.util.Optional;
import org.waggle.common.data.Problem;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.data.Split;
import org.waggle.common.spi.Evaluator;
import org.waggle.common.spi.Sampler;
import org.waggle.common.spi.Task;

/** An evaluator that adds metrics to another one's, with the same problems, sampling and rewards. */
public interface EvaluatorWrapper extends Evaluator {
    /** Returns the wrapped evaluator. */
    Evaluator evaluator();

    @Override
    default int problems() {
        return evaluator().problems();
    }

    @Override
    default Split split(Task task) {
        return evaluator().split(task);
    }

    @Override
    default int samples() {
        return evaluator().samples();
    }

    @Override
    default SamplingSettings sampling() {
        return evaluator().sampling();
    }

    @Override
    default Problem asked(Problem problem) {
        return evaluator().asked(problem);
    }

    @Override
    default boolean readsChannel(String name) {
        return evaluator().readsChannel(name);
    }

    @Override
    default String objection(Collection<String> channels) {
        return evaluator().objection(channels);
    }

    @Override
    default Optional<Sampler> search() {
        return evaluator().search();
    }
}
