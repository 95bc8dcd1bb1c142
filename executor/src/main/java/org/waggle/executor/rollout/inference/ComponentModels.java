package org.waggle.executor.rollout.inference;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.waggle.common.recipe.ModelRecipe;
import org.waggle.common.recipe.ReferenceRecipe;
import org.waggle.common.spi.ModelUse;
import org.waggle.common.spi.Resource;
import org.waggle.common.spi.Resources;
import org.waggle.common.spi.Resources.Declared;
import org.waggle.common.storage.Storage;
import org.waggle.executor.model.Model;
import org.waggle.executor.model.ModelSource;

/**
 * The auxiliary models that components load, such as reward models and LLM judges, as opposed to the models that a run
 * trains and their references.
 *
 * @param root a recipe, or any record, map or list of components
 */
public record ComponentModels(Object root) {
    /** Returns whether no component loads a model. */
    public boolean isEmpty() {
        return declared().findAny().isEmpty();
    }

    /** Returns whether there are reward models, but no LLM judge, which needs a whole copy to generate. */
    public boolean areDivisible() {
        List<LoadedModel> models = LoadedModel.of(root);
        return !models.isEmpty()
                && models.stream().allMatch(each -> each.model().answer() == JudgeModel.Answer.VALUES);
    }

    /**
     * Returns the declared models that are not a {@link LoadedModel}, such as image encoders. Equal components share
     * one model.
     */
    public List<Declared> others() {
        Map<List<Object>, Declared> distinct = new LinkedHashMap<>();
        declared()
                .filter(model -> !(model.owner() instanceof ModelJudge))
                .forEach(model -> distinct.putIfAbsent(
                        List.of(model.owner(), model.owner() instanceof ModelUse ? "" : model.value()), model));
        return List.copyOf(distinct.values());
    }

    private Stream<Declared> declared() {
        return Resources.of(root, Resource.Kind.MODEL).stream()
                .filter(model -> !(model.owner() instanceof ModelRecipe || model.owner() instanceof ReferenceRecipe));
    }

    /**
     * Validates all declared models outside a run, and returns the reward models and LLM judges without their weights.
     *
     * @throws org.waggle.common.failure.RunException if a model is missing or does not fit its component
     */
    public List<Model> validated(Storage storage) {
        others().forEach(model -> inspect(model, storage));
        return LoadedModel.of(root).stream()
                .map(loaded -> loaded.validated(storage))
                .toList();
    }

    /** Validates one of {@link #others}, and returns the bytes of its weights; 0 if they are unknown. */
    public static long inspect(Declared model, Storage storage) {
        if (model.owner() instanceof ModelUse use) {
            return use.inspectModel(storage);
        }
        return ModelSource.existing(storage, model.value())
                .map(path -> Storage.reading(
                        path,
                        () -> storage.fileSystem(path).getContentSummary(path).getLength()))
                .orElse(0L);
    }
}
