package org.waggle.driver.train.plan;

import org.waggle.driver.spark.state.Policies;

/** Where a phase's training data comes from: demonstrations, or the policies' own rollouts. */
public interface ExperienceSource {
    /**
     * Collects a step's training batch, which the caller must close after the updates.
     *
     * @param states the state of the phase's components after the previous step
     */
    Experience collect(Step step, Policies policies, ComponentStates states);

    /**
     * Starts sampling a later step from these policies, if this source supports that. {@link #collect} then uses that
     * batch.
     */
    default Lookahead sampleAhead(Step step, Policies policies, ComponentStates states) {
        return Lookahead.NONE;
    }
}
