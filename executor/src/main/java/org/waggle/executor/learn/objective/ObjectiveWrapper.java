package org.waggle.executor.learn.objective;

import java.util.List;
import java.util.Optional;
import org.waggle.common.spi.Objective;

/** An objective that adds a term to a wrapped objective, and inherits its requirements on the model and the batch. */
public interface ObjectiveWrapper extends Objective {
    /** The wrapped objective. */
    Objective objective();

    @Override
    default int values() {
        return objective().values();
    }

    @Override
    default List<String> attributes() {
        return objective().attributes();
    }

    @Override
    default boolean trainsValueHead() {
        return objective().trainsValueHead();
    }

    @Override
    default boolean supports(String mediaType) {
        return objective().supports(mediaType);
    }

    @Override
    default boolean valueBias() {
        return objective().valueBias();
    }

    @Override
    default double valueLearningRate() {
        return objective().valueLearningRate();
    }

    @Override
    default boolean trainsWriter() {
        return objective().trainsWriter();
    }

    @Override
    default boolean usesReference() {
        return objective().usesReference();
    }

    @Override
    default boolean comparesPairs() {
        return objective().comparesPairs();
    }

    @Override
    default boolean comparesTypical() {
        return objective().comparesTypical();
    }

    @Override
    default boolean readsHiddenStates() {
        return objective().readsHiddenStates();
    }

    @Override
    default Optional<InnerStep> innerStep() {
        return objective().innerStep();
    }
}
