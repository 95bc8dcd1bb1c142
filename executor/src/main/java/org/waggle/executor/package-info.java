/**
 * Worker code that does not depend on Spark: generation, rewards, gradients and the optimizer.
 *
 * <p>The packages are layers, and each uses only those after it: {@code swarm}, {@code score}, {@code rollout},
 * {@code learn}, {@code call}, {@code model}, {@code prompt}, {@code engine}, {@code text} and {@code host}. Built-in
 * components are in subpackages named after their extension points, such as {@code score.reward} and
 * {@code learn.objective}.
 */
@NullMarked
package org.waggle.executor;

import org.jspecify.annotations.NullMarked;
