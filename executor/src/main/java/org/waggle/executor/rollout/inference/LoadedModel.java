package org.waggle.executor.rollout.inference;

import java.util.List;
import java.util.stream.Stream;
import org.waggle.common.failure.RunException;
import org.waggle.common.spi.Resource;
import org.waggle.common.spi.Resources;
import org.waggle.common.storage.Storage;
import org.waggle.executor.model.Model;

/**
 * A model that a recipe loads for scoring.
 *
 * @param key path of the reward in the recipe
 * @param reward the reward that calls it
 * @param model how it is opened
 */
public record LoadedModel(String key, ModelJudge reward, JudgeModel model) {
    /** Returns the reward models and local LLM judges that a recipe, or a part of one, declares. */
    public static List<LoadedModel> of(Object root) {
        return Resources.of(root, Resource.Kind.MODEL).stream()
                .flatMap(declared -> declared.owners().stream())
                .distinct()
                .flatMap(owner -> owner.getValue() instanceof ModelJudge reward
                        ? reward.localModel().map(model -> new LoadedModel(owner.getKey(), reward, model)).stream()
                        : Stream.empty())
                .toList();
    }

    /**
     * Reads the model without its weights, and validates the reward's settings against it.
     *
     * @throws RunException that names the reward, if the model is missing or unsupported or the settings don't fit
     */
    public Model validated(Storage storage) {
        try {
            Model read = model.read(storage).model();
            reward.validate(read.spec());
            return read;
        } catch (RunException e) {
            throw e.withSuffix(" (%s)".formatted(key));
        }
    }
}
