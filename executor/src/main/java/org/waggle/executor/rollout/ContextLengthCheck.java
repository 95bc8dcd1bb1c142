package org.waggle.executor.rollout;

import org.waggle.common.data.Problem;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.failure.RunException;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.prompt.Prompts;

/**
 * Checks that a prompt leaves room for the completion within the model's context length.
 *
 * @param settings gives the maximum completion length
 */
public record ContextLengthCheck(ModelSpec model, SamplingSettings settings) {
    /**
     * Returns the token ids of a problem's prompt, [prompt tokens].
     *
     * @throws RunException if the prompt is empty or too long
     */
    public int[] tokens(Prompts prompts, Problem problem) {
        int[] prompt = prompts.tokens(problem);
        model.modality().validate(problem, prompt, settings);
        return prompt;
    }
}
