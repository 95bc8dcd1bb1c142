/** The LLM judge: prompts a local or served language model, and parses its verdicts. */
@NullMarked
package org.waggle.executor.score.reward.judge;

import org.jspecify.annotations.NullMarked;
