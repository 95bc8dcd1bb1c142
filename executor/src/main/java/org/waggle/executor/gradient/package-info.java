/** Builds training items and computes their gradients. */
@NullMarked
package org.waggle.executor.gradient;

import org.jspecify.annotations.NullMarked;
