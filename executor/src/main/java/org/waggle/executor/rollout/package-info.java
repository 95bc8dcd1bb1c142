/**
 * Samples groups of completions for problems. Its subpackages hold allocators, samplers, episodes, vLLM and the models
 * of judges.
 */
@NullMarked
package org.waggle.executor.rollout;

import org.jspecify.annotations.NullMarked;
