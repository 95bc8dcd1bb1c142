/** Reward models: classifiers that score completions or their steps. */
@NullMarked
package org.waggle.executor.score.reward.model;

import org.jspecify.annotations.NullMarked;
