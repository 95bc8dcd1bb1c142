/**
 * Worker code that does not depend on Spark: generation, rewards, gradients and the optimizer.
 *
 * <p>The workers of a step are in {@code rollout}, {@code score}, {@code gradient} and {@code optimizer}. Built-in
 * components are in packages named after their extension points, such as {@code reward} and {@code objective}. A model
 * is fetched by {@code hub}, read by {@code model}, loaded by {@code policy} or {@code inference}, and run by
 * {@code engine}.
 */
@NullMarked
package org.waggle.executor;

import org.jspecify.annotations.NullMarked;
