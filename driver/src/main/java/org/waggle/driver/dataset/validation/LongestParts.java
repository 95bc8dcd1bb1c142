package org.waggle.driver.dataset.validation;

import java.io.Serializable;
import java.util.List;
import java.util.Optional;
import org.waggle.common.recipe.resolve.CompletionLimits;

/** Finds the tokens of the longest prompt and of the longest completion among the training rows. */
public final class LongestParts implements Serializable {
    private static final long serialVersionUID = 1;

    private int prompt;
    private int completion;

    void add(ProblemLength row) {
        prompt = Math.max(prompt, row.prompt());
        completion = Math.max(completion, row.total() - row.prompt());
    }

    void addAll(LongestParts later) {
        prompt = Math.max(prompt, later.prompt);
        completion = Math.max(completion, later.completion);
    }

    /**
     * Returns limits that allow a quarter more than the longest completion, as far as the longest prompt leaves room in
     * the model's context; empty if the usual limit allows as much.
     */
    Optional<CompletionLimits> limits(int context) {
        return Optional.of(Math.min(completion + completion / 4, context - Math.max(1, prompt)))
                .filter(tokens -> tokens > CompletionLimits.USUAL_TOKENS)
                .map(tokens -> new CompletionLimits(tokens, List.of(), false));
    }
}
