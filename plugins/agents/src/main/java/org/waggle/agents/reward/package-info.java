/** Turn rewards: normalized score increments, and intrinsic rewards that are learned during training. */
@NullMarked
package org.waggle.agents.reward;

import org.jspecify.annotations.NullMarked;
