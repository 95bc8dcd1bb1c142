/** Finds the part of a completion that answers, and writes it in one form for all scripts and languages. */
@NullMarked
package org.waggle.executor.score.reward.answer;

import org.jspecify.annotations.NullMarked;
