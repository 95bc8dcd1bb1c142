/** Extracts math answers from text, parses them and compares them by value. */
@NullMarked
package org.waggle.executor.score.reward.math;

import org.jspecify.annotations.NullMarked;
