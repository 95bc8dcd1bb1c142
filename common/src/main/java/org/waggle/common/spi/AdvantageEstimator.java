package org.waggle.common.spi;

import org.waggle.common.data.ScoredGroup;

/** Turns rewards into advantages, token by token. */
public interface AdvantageEstimator extends StepComponent {
    /**
     * The advantage of every token of every completion.
     *
     * @return [completions][tokens], finite
     */
    float[][] estimate(ScoredGroup group);

    /**
     * This estimator with what it needs to know of the whole batch (a batch-wide mean or deviation). Called once for
     * each node and step, before {@link #estimate}.
     *
     * @param batch what one node has sampled in this step
     * @param context the step, with a seed of this node's advantages
     */
    default AdvantageEstimator fittedTo(Batch batch, StepContext context) {
        return this;
    }

    /** Whether some tokens that could count don't, by {@link #counted}. */
    default boolean choosesTokens() {
        return false;
    }

    /**
     * Which tokens the loss is made of: the others leave it, its means and its penalties. Asked only of an estimator
     * that {@link #choosesTokens}.
     *
     * @return [completions][tokens]; a token that {@link org.waggle.common.data.TokenTrace#trained} leaves out stays
     *     out
     */
    default boolean[][] counted(ScoredGroup group) {
        return group.group().completions().stream()
                .map(completion -> completion.trace().trained())
                .toArray(boolean[][]::new);
    }

    /**
     * Whether it reads {@link org.waggle.common.data.TokenTrace#values}, so that the policy must have a critic: an
     * objective that trains one.
     */
    default boolean usesCritic() {
        return false;
    }

    /**
     * What the critic should have said before each token. Asked only of an estimator that {@link #usesCritic}.
     *
     * @return [completions][tokens], finite
     */
    default float[][] returns(ScoredGroup group) {
        throw new IllegalStateException("Cannot compute value targets: this advantage estimator has no critic");
    }

    /**
     * Returns the reward channel whose model gives the critic its initial values; empty for none. Only used if it
     * {@link #usesCritic}.
     */
    default String initialCritic() {
        return "";
    }

    /** Returns whether it reads {@link org.waggle.common.data.Completion#REFERENCE_LOG_RATIOS}. */
    default boolean usesReference() {
        return false;
    }

    /** Completions that a group must have for its advantages to mean something; 2 where they are compared. */
    default int smallestGroup() {
        return 1;
    }

    /**
     * Returns whether it may read the entropies of sampled tokens. Inference servers return none, so the trainer then
     * computes them in an extra forward pass.
     */
    default boolean usesEntropy() {
        return true;
    }
}
