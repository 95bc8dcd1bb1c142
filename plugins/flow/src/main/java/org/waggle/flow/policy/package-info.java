/** A diffusers pipeline as a policy that samples, scores and accumulates gradients. */
@NullMarked
package org.waggle.flow.policy;

import org.jspecify.annotations.NullMarked;
