/**
 * Samplers for diffusion policies: those that training methods explore with, and those that steer at inference time.
 */
@NullMarked
package org.waggle.flow.sampler;

import org.jspecify.annotations.NullMarked;
