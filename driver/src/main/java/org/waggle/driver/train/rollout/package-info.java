/** Builds the batch of an RL step: samples, scores, exchanges and selects rollouts. */
@NullMarked
package org.waggle.driver.train.rollout;

import org.jspecify.annotations.NullMarked;
