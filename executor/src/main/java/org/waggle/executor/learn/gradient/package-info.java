/**
 * Builds training items and computes their gradients.
 *
 * <p>Old log-probabilities come from the sampler. With one update per step they are the trainer's own, so every
 * importance ratio is 1. {@code SamplerMismatch} measures the gap between the two.
 */
@NullMarked
package org.waggle.executor.learn.gradient;

import org.jspecify.annotations.NullMarked;
