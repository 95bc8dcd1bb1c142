package org.waggle.executor.model.policy;

import java.util.Map;
import java.util.Optional;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Reasoning;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.PromptRecipe;
import org.waggle.executor.prompt.ChatTemplate;
import org.waggle.executor.prompt.Prompts;
import org.waggle.executor.prompt.ThinkingSwitch;

/** What a model's chat template tells about its reasoning, under the model's prompt settings. */
public record ReasoningHabit(Prompts prompts) {
    /** Enough for most reasoning about school mathematics, and little enough to train on with one GPU. */
    private static final int TOKENS = 4096;

    private static final Problem QUESTION = new Problem("", "Hi", "", Map.of());

    /** Returns the habit of a language model. */
    public static ReasoningHabit of(ModelSpec model) {
        return new ReasoningHabit(TokenizerCache.prompts(model));
    }

    /**
     * Returns the default limit on a model's completions in training, evaluation and inference.
     *
     * @param usual the limit for a model that does not reason
     */
    public static int defaultTokens(ModelSpec model, int usual) {
        return defaultTokens(model, model.files(), model.prompts(), usual);
    }

    /** As {@link #defaultTokens(ModelSpec, int)}, with another template or other prompt settings. */
    public static int defaultTokens(ModelSpec model, Map<String, String> files, PromptRecipe prompts, int usual) {
        boolean reasons = prompts instanceof PromptRecipe.Chat
                && model.modality().select(text -> !text.isEncoder(), media -> false)
                && ChatTemplate.of(files).isPresent()
                && new ReasoningHabit(TokenizerCache.prompts(files, prompts)).reasons();
        // Most of a short context stays with the prompts, which would otherwise be dropped as too long.
        return reasons ? Math.max(usual, Math.min(TOKENS, model.text().maxPositions() / 4)) : usual;
    }

    /** Returns whether the template opens the reasoning, or has a switch for it that is on. */
    private boolean reasons() {
        return prompt().filter(text -> !Reasoning.openedBy(text).isEmpty() || ThinkingSwitch.isOn(prompts))
                .isPresent();
    }

    /** Returns the prompt for a short question; empty if the template refuses that. */
    public Optional<String> prompt() {
        try {
            return Optional.of(prompts.text(QUESTION));
        } catch (RunException e) {
            // Some templates refuse a question alone, and real prompts report their own failures.
            return Optional.empty();
        }
    }
}
