/** Samplers and the scheduling of their decoding. */
@NullMarked
package org.waggle.executor.rollout.sampler;

import org.jspecify.annotations.NullMarked;
