package org.waggle.executor.rollout;

import java.util.Map;
import java.util.Optional;
import org.waggle.common.data.Problem;
import org.waggle.common.failure.RunException;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.model.policy.TokenizerCache;
import org.waggle.executor.prompt.Prompts;

/** What a model's chat template tells about its reasoning, under the model's prompt settings. */
public record ReasoningHabit(Prompts prompts) {
    private static final Problem QUESTION = new Problem("", "Hi", "", Map.of());

    /** Returns the habit of a language model. */
    public static ReasoningHabit of(ModelSpec model) {
        return new ReasoningHabit(TokenizerCache.prompts(model));
    }

    /** Returns the tags that the template leaves open after a question; empty if there are none. */
    public String opened() {
        return prompt().map(OpenedTags::of).orElse("");
    }

    private Optional<String> prompt() {
        try {
            return Optional.of(prompts.text(QUESTION));
        } catch (RunException e) {
            // Some templates refuse a question alone, and real prompts report their own failures.
            return Optional.empty();
        }
    }
}
