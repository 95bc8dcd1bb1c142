/** Computes rewards and evaluation metrics for groups of completions. */
@NullMarked
package org.waggle.executor.score;

import org.jspecify.annotations.NullMarked;
