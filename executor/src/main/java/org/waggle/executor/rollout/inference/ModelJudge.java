package org.waggle.executor.rollout.inference;

import java.util.Map;
import java.util.Optional;
import org.waggle.common.data.Records;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.Components;
import org.waggle.common.recipe.ModelRecipe;
import org.waggle.common.recipe.Quantization;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.spi.Reward;
import org.waggle.executor.model.policy.ModelSpec;

/** Describes the language model or classifier that a reward declares with {@link org.waggle.common.spi.Resource}. */
public interface ModelJudge extends Reward {
    /** Returns the model that each scoring process loads; empty if it runs on a server. */
    Optional<JudgeModel> localModel();

    /**
     * Validates the reward's settings against its model.
     *
     * @throws RunException if they don't fit
     */
    default void validate(ModelSpec spec) {}

    /** Whether an input that exceeds the model's context length is truncated instead of failing the reward. */
    default boolean truncates(ModelSpec spec) {
        return false;
    }

    /**
     * Returns the component tree with quantization settings filled in. A reward that refers to one of the recipe's
     * models inherits that model's quantization, unless the reward sets its own.
     */
    static Object inheritingQuantization(Object root, Recipe recipe) {
        return Components.replace(root, ModelJudge.class, judge -> {
            if (!(judge instanceof Record keys)) {
                return judge;
            }
            Map<String, Object> values = Records.values(keys);
            values.replaceAll((key, value) -> inheritingQuantization(value, recipe));
            if (judge.localModel().map(model -> recipe.model(model.source())).orElse(null)
                    instanceof ModelRecipe.Pretrained named) {
                values.replace("quantization", Quantization.AUTO, named.quantization());
            }
            return Records.with(keys, values.values());
        });
    }

    @Override
    default Kind kind() {
        return Kind.LEARNED_SCORE;
    }

    /**
     * Returns false: scoring a group has no time limit. A local model's time grows with its input, and the first call
     * also loads the model. A request to a server has its own timeout and retries, which a limit would cut short.
     */
    @Override
    default boolean hasTimeLimit() {
        return false;
    }
}
