/**
 * Denoising as generation: one step is a token, and the attachments of a completion define its log-probabilities.
 *
 * <p>A sampler moves each {@code Particle} along a {@code Chain} of steps. Each trained step is a {@code Term}, whose
 * log-probability is a Gaussian density or a negated denoising loss. Advantages, selectors and objectives therefore
 * apply unchanged.
 */
@NullMarked
package org.waggle.flow.denoise;

import org.jspecify.annotations.NullMarked;
