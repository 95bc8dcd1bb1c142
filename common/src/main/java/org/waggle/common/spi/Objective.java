package org.waggle.common.spi;

import java.util.List;
import java.util.Optional;
import org.waggle.common.data.BatchTotals;
import org.waggle.common.data.TrainingItem;

/**
 * The loss function, in plain Java over arrays. It uses no tensors, so finite differences can test it and a user's jar
 * can provide one.
 */
public interface Objective extends Component {
    /**
     * Returns the loss and derivatives of one item.
     *
     * @param item the training item, with its weight and label
     * @param sequences the model outputs for each of the item's sequences, in order
     * @param totals sums over the update's whole batch, across all lanes
     */
    ItemLoss loss(TrainingItem item, List<TokenArrays> sequences, BatchTotals totals);

    /** Returns the number of value outputs that the model must have, as when training a reward model; 0 for none. */
    default int values() {
        return 0;
    }

    /**
     * Returns the names of the rated attributes that the model's {@link #values} are trained to predict; empty if the
     * objective does no such regression. A labelled phase reads its targets from the columns with these names, instead
     * of from the correctness label.
     */
    default List<String> attributes() {
        return List.of();
    }

    /**
     * Returns whether the objective reads the model's final hidden state, which only decoders provide. The state is
     * then appended to the value outputs in {@link TokenArrays#values}, and the loss may return derivatives for it.
     */
    default boolean readsHiddenStates() {
        return false;
    }

    /**
     * Returns whether the {@link #values} come from a trained value head. A diffusion policy computes its values
     * without such a head.
     */
    default boolean trainsValueHead() {
        return values() > 0;
    }

    /**
     * Returns whether the critic's scalar value head has a bias, which is initialized to the first batch's mean reward.
     */
    default boolean valueBias() {
        return false;
    }

    /** Returns the peak learning rate of the value head; 0 to use the same rate as the other weights. */
    default double valueLearningRate() {
        return 0;
    }

    /**
     * Returns whether the objective trains a generative model. False if it reads only values, so the model needs no LM
     * head. An objective with a critic reads both log-probabilities and values from the same model.
     */
    default boolean trainsWriter() {
        return !trainsValueHead();
    }

    /** Returns whether it reads {@link TokenArrays#refLogp}, which requires a reference policy. */
    default boolean usesReference() {
        return false;
    }

    /**
     * Returns whether items must be preference pairs, with the chosen sequence first. Otherwise an item may have any
     * number of independent sequences.
     */
    default boolean comparesPairs() {
        return false;
    }

    /**
     * Returns whether the objective needs an ordinary sample from the policy in addition to a preference pair. If so,
     * the group's first completion follows the pair as a third sequence. Only phases that train on sampled groups
     * provide it.
     */
    default boolean comparesTypical() {
        return false;
    }

    /**
     * Returns the temporary gradient step to take before this objective's gradient is computed, as in meta-learning;
     * empty by default.
     */
    default Optional<InnerStep> innerStep() {
        return Optional.empty();
    }

    /**
     * The inner step of first-order meta-learning (arXiv:1703.03400). An update computes its gradient at θ - learning
     * rate × ∇loss(θ), on the same batch, and applies it to θ.
     *
     * @param objective gives that loss
     * @param learningRate of plain gradient descent, without clipping
     */
    record InnerStep(Objective objective, double learningRate) {}
}
