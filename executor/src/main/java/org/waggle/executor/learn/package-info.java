/** What a policy learns from scored groups: their selection, advantages, losses and gradients. */
@NullMarked
package org.waggle.executor.learn;

import org.jspecify.annotations.NullMarked;
