package org.waggle.common.spi;

import java.util.List;
import java.util.Optional;
import org.waggle.common.data.BatchTotals;
import org.waggle.common.data.TrainingItem;

/**
 * The loss that an update descends, as plain Java over arrays: it knows no tensors, so finite differences can test it
 * and a user's jar can bring one.
 */
public interface Objective extends Component {
    /**
     * Loss and derivatives of one item.
     *
     * @param item what is trained on, with its weight and label
     * @param sequences what the models say of each sequence of the item, in its order
     * @param totals sums over everything that the update trains on, in all lanes
     */
    ItemLoss loss(TrainingItem item, List<TokenArrays> sequences, BatchTotals totals);

    /** Values that it reads, so that the model must say as many: a judge in training; 0 for none. */
    default int values() {
        return 0;
    }

    /**
     * Returns the names of its {@link #values} if they regress on ratings; otherwise empty. A labelled phase then reads
     * the problem's columns of these names instead of its label.
     */
    default List<String> attributes() {
        return List.of();
    }

    /**
     * Returns whether the model's final hidden state follows its values in {@link TokenArrays#values}, and may have
     * derivatives. Only a decoder has one.
     */
    default boolean readsHiddenStates() {
        return false;
    }

    /** Returns whether its {@link #values} come from a trained head; a diffusion policy computes its own. */
    default boolean trainsValueHead() {
        return values() > 0;
    }

    /** True if the single value of its critic has a bias, which starts at the first batch's mean reward. */
    default boolean valueBias() {
        return false;
    }

    /** Peak learning rate of the value head; 0 for that of the other weights. */
    default double valueLearningRate() {
        return 0;
    }

    /**
     * False if it reads nothing but values, so that the model may judge without being able to write. A critic's
     * objective reads both: the model that writes then also says what it expects.
     */
    default boolean trainsWriter() {
        return !trainsValueHead();
    }

    /** True if it reads {@link TokenArrays#refLogp}, so that a reference policy must be there. */
    default boolean usesReference() {
        return false;
    }

    /**
     * True if it compares two sequences of an item, the preferred one first, so that items must be pairs; false if it
     * takes any number of sequences, each by itself.
     */
    default boolean comparesPairs() {
        return false;
    }

    /**
     * True if it also looks at what the policy typically says: then items have a third sequence behind their pair, the
     * first completion of the group. Only phases that learn from groups have one.
     */
    default boolean comparesTypical() {
        return false;
    }

    /** Returns the step that moves the weights before this objective's gradient is computed; usually none. */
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
