/**
 * Computes rewards and evaluation metrics for groups of completions. Its subpackages hold the built-in rewards,
 * composers, evaluators and Python environments.
 */
@NullMarked
package org.waggle.executor.score;

import org.jspecify.annotations.NullMarked;
