/** Measures the weaknesses of a reward: false positives, and unreliable ranges of scores. */
@NullMarked
package org.waggle.curation.reward;

import org.jspecify.annotations.NullMarked;
