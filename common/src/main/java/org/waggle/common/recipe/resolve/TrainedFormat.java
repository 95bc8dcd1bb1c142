package org.waggle.common.recipe.resolve;

import java.util.Map;
import java.util.Optional;
import org.waggle.common.recipe.PromptRecipe;

/**
 * How a model was prompted in its training. Further training, evaluation and inference inherit whatever their user
 * leaves unstated.
 *
 * @param prompts for a published model, what its files imply
 * @param columns the columns of its training data by role; empty if they are unknown
 * @param extract the expressions that extracted a part of those columns, by role
 * @param labelType the Spark type of the labels that it has learned, as DDL; empty for none
 * @param limits where its completions ended; empty if that is unknown
 */
public record TrainedFormat(
        PromptRecipe prompts,
        Map<String, String> columns,
        Map<String, String> extract,
        String labelType,
        Optional<CompletionLimits> limits) {
    /** Creates the format of a model that Waggle has not trained. */
    public TrainedFormat(PromptRecipe prompts) {
        this(prompts, Map.of(), Map.of(), "", Optional.empty());
    }
}
