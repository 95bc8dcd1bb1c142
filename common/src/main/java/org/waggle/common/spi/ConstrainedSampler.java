package org.waggle.common.spi;

import org.waggle.common.data.Problem;

/**
 * A mix-in for a sampler that chooses among a fixed set of completions, such as the class labels of a classification
 * task.
 */
public interface ConstrainedSampler extends Sampler {
    /**
     * Returns this sampler with {@code max-tokens} lowered to the length of the longest completion, which leaves more
     * of the context to the prompt. The result is reused for prompts that end in the same token.
     *
     * @throws org.waggle.common.failure.RunException if its settings allow no completion
     */
    Sampler fittedTo(TextFormat text, Problem problem);
}
