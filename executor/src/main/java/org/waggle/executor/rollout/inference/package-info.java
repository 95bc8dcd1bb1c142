/** Opens models for inference: for commands, reward models, local LLM judges and DataFrames. */
@NullMarked
package org.waggle.executor.rollout.inference;

import org.jspecify.annotations.NullMarked;
