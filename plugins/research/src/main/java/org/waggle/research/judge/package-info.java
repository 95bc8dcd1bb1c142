/** Rewards that build on an LLM judge, and the task and reward that train one. */
@NullMarked
package org.waggle.research.judge;

import org.jspecify.annotations.NullMarked;
