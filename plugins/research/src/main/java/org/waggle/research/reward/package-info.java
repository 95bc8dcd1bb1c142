/** Rewards that use no LLM judge. */
@NullMarked
package org.waggle.research.reward;

import org.jspecify.annotations.NullMarked;
