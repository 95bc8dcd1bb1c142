package org.waggle.common.spi;

import org.waggle.common.data.ScoredGroup;

/** Turns rewards into advantages, token by token. */
public interface AdvantageEstimator extends StepComponent {
    /**
     * Returns the advantage of every token of every completion.
     *
     * @return [completions][tokens], finite
     */
    float[][] estimate(ScoredGroup group);

    /**
     * Returns this estimator with the batch statistics it needs, such as a mean or standard deviation. Called once per
     * node and step, before {@link #estimate}.
     *
     * @param batch one node's rollouts in this step
     * @param context the step, with a seed for this node's advantages
     */
    default AdvantageEstimator fittedTo(Batch batch, StepContext context) {
        return this;
    }

    /** Returns whether {@link #counted} masks out additional tokens. */
    default boolean choosesTokens() {
        return false;
    }

    /**
     * Returns the loss mask. Masked tokens are excluded from the loss, its means and its penalties. Only called if
     * {@link #choosesTokens} is true.
     *
     * @return [completions][tokens]; a token masked by {@link org.waggle.common.data.TokenTrace#trained} stays masked
     */
    default boolean[][] counted(ScoredGroup group) {
        return group.group().completions().stream()
                .map(completion -> completion.trace().trained())
                .toArray(boolean[][]::new);
    }

    /**
     * Returns whether it reads {@link org.waggle.common.data.TokenTrace#values}, which requires an objective that
     * trains a critic.
     */
    default boolean usesCritic() {
        return false;
    }

    /**
     * Returns the critic's value target before each token. Only called if {@link #usesCritic} is true.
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

    /** Returns the minimum group size for meaningful advantages; 2 if completions are compared. */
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
