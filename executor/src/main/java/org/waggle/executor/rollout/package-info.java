/** Samples groups of completions for problems. */
@NullMarked
package org.waggle.executor.rollout;

import org.jspecify.annotations.NullMarked;
