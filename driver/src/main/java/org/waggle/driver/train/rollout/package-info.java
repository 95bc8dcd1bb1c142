/**
 * Builds the batch of an RL step: samples, scores, exchanges and selects rollouts.
 *
 * <p>Start with {@code ReinforcementSource}. A sampling round takes one Spark job, and a shuffle joins several rounds.
 * A critic adds four small jobs, learned rewards add one, and {@code Review} adds one in a phase's first step.
 */
@NullMarked
package org.waggle.driver.train.rollout;

import org.jspecify.annotations.NullMarked;
