package org.waggle.driver.run.memory.estimate;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.waggle.common.data.Seed;
import org.waggle.common.data.Split;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.DeferredRecipeError;
import org.waggle.common.recipe.ExchangeRecipe;
import org.waggle.common.recipe.PhaseRecipe;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.recipe.RolloutsRecipe;
import org.waggle.common.recipe.TrainingSignal;
import org.waggle.common.spi.Task;
import org.waggle.common.storage.Storage;
import org.waggle.driver.dataset.snapshot.SnapshotTask;
import org.waggle.executor.call.guard.Guarded;
import org.waggle.executor.model.Model;
import org.waggle.executor.model.Models;
import org.waggle.executor.model.policy.ImageTower;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.model.policy.TokenizerCache;
import org.waggle.executor.prompt.image.ImageProcessor;
import org.waggle.executor.prompt.image.ProblemImages;
import org.waggle.executor.prompt.image.Vision;
import org.waggle.executor.prompt.task.DerivedTask;
import org.waggle.executor.prompt.task.RowTask;
import org.waggle.executor.rollout.inference.LoadedModel;
import org.waggle.executor.rollout.inference.ReferenceModel;
import org.waggle.executor.score.reward.judge.JudgeReward;

/**
 * Validates that everything which gets a recipe's images, in prompts or as outputs, can read them, and finds the vision
 * towers for the memory plan. Before a dataset is read, only a column of images shows that it has any.
 *
 * @param storage Hadoop's file systems
 */
public record ImagePlan(Recipe recipe, Storage storage) {
    /** The number of problems of each split that are searched for an image. */
    private static final int PROBED = 64;

    /** Returns the first setting or model that cannot work with the images. */
    public Optional<DeferredRecipeError> findError() {
        return recipe.parts().stream()
                .flatMap(part -> Models.ofNodes(part, storage).stream()
                        .flatMap(
                                policy -> Stream.concat(policyErrors(part, policy), viewerErrors(part, policy.spec()))))
                .findFirst();
    }

    /** Throws the {@link #findError} of a recipe whose datasets are open. */
    public void require() {
        findError().ifPresent(error -> {
            throw RunException.input("%s", error.what());
        });
    }

    private Stream<DeferredRecipeError> policyErrors(Recipe part, Model policy) {
        if (!seesImages(part, policy.spec())) {
            return Stream.empty();
        }
        List<DeferredRecipeError> errors = new ArrayList<>();
        if (part.rollouts() instanceof RolloutsRecipe.Vllm) {
            errors.add(new DeferredRecipeError(
                    "rollouts", "Invalid rollouts: vllm (must be local: images cannot be sent to vLLM servers)"));
        }
        if (!(part.exchange() instanceof ExchangeRecipe.None)) {
            errors.add(new DeferredRecipeError(
                    "exchange", "Invalid exchange: a swarm cannot share prompts with images (remove exchange)"));
        }
        refused("models", () -> ImageTower.weights(vision(policy.spec()), policy.base()), errors);
        for (PhaseRecipe phase : withImages(part, policy.spec())) {
            ReferenceModel.of(phase.reference(), part.engine())
                    .ifPresent(reference -> refused(
                            "phases.%s.reference.model".formatted(phase.name()),
                            () -> requireReadsTokens(reference.read(storage).model(), policy.spec()),
                            errors));
        }
        return errors.stream();
    }

    private Stream<DeferredRecipeError> viewerErrors(Recipe part, ModelSpec policy) {
        List<DeferredRecipeError> errors = new ArrayList<>();
        JudgePlan judges = new JudgePlan(recipe, storage);
        for (LoadedModel loaded : viewers(part, policy)) {
            ModelSpec spec = judges.base(loaded.model()).spec();
            refused(loaded.key(), () -> requireReads(loaded, spec, policy), errors);
        }
        return errors.stream();
    }

    private static void refused(String key, Runnable check, List<DeferredRecipeError> errors) {
        try {
            check.run();
        } catch (RunException e) {
            errors.add(new DeferredRecipeError(key, e.marked()));
        }
    }

    /** A reference reads the policy's tokens, so with the policy's processor it must lay out images alike. */
    private static void requireReadsTokens(Model reference, ModelSpec policy) {
        ImageProcessor processor =
                new ImageProcessor(ImageProcessor.replaced(reference.spec().files(), policy.files()));
        Vision vision = processor
                .supported()
                .filter(own -> own.settings().equals(vision(policy).settings()))
                .orElseThrow(() -> RunException.input(
                        "Cannot show images to the teacher or reference model: %s (use two vision-language models with"
                                + " the same image tokens)",
                        processor.isPresent() ? "its tower does not fit the policy's processor" : "it reads none"));
        ImageTower.weights(vision, reference.base());
    }

    private static void requireReads(LoadedModel loaded, ModelSpec spec, ModelSpec policy) {
        if (!TokenizerCache.prompts(spec).readsImages()) {
            throw RunException.input(
                    "Cannot show the %s images to %s, the model of %s: it reads none (use a supported vision-language"
                            + " model%s)",
                    generatesImages(policy) ? "generated" : "prompts'",
                    loaded.model().source(),
                    loaded.key(),
                    loaded.reward() instanceof JudgeReward && !generatesImages(policy)
                            ? ", or set shows-images: false"
                            : "");
        }
        vision(spec);
    }

    /** Returns the towers that a process loads while it trains a policy of one of the recipe's parts. */
    List<TowerFootprint> towers(Recipe part, PlannedModel policy) {
        Stream<BaseModel> prompted = seesImages(part, policy.spec())
                ? Stream.concat(Stream.of(policy.base()), policy.references().stream())
                : Stream.empty();
        JudgePlan judges = new JudgePlan(recipe, storage);
        return Stream.concat(
                        prompted.map(model -> TowerFootprint.of(model, Optional.empty())),
                        viewers(part, policy.spec()).stream()
                                .map(LoadedModel::model)
                                .map(judge -> TowerFootprint.of(judges.base(judge), Optional.of(judge.precision()))))
                .flatMap(Optional::stream)
                .toList();
    }

    /** Returns the reward models and local LLM judges that are shown images. */
    private List<LoadedModel> viewers(Recipe part, ModelSpec policy) {
        if (generatesImages(policy)) {
            return new JudgePlan(recipe, storage).models(part);
        }
        if (!TokenizerCache.prompts(policy).readsImages()) {
            return List.of();
        }
        Stream<Recipe> scored = withImages(part, policy).stream()
                .filter(phase -> phase.signals().contains(TrainingSignal.REWARDS))
                .map(part::of);
        Stream<Recipe> evaluated = isEvaluatedOnImages(part) ? Stream.of(part) : Stream.empty();
        return Stream.concat(scored, evaluated)
                .flatMap(view -> new JudgePlan(recipe, storage).models(Map.of("rewards", view.rewards())).stream())
                .filter(loaded -> !(loaded.reward() instanceof JudgeReward judge) || judge.showsImages())
                .distinct()
                .toList();
    }

    private static boolean generatesImages(ModelSpec policy) {
        return policy.mediaType().startsWith("image/");
    }

    /** A model that reads no images reports them when it tokenizes a problem. */
    private static boolean seesImages(Recipe part, ModelSpec policy) {
        return TokenizerCache.prompts(policy).readsImages()
                && (!withImages(part, policy).isEmpty() || isEvaluatedOnImages(part));
    }

    private static boolean isEvaluatedOnImages(Recipe part) {
        return !part.evaluators().isEmpty() && hasImages(part, part.task(), Split.HELD_OUT);
    }

    private static List<PhaseRecipe> withImages(Recipe part, ModelSpec policy) {
        return part.phases().stream()
                .filter(phase ->
                        hasImages(part, part.of(phase).node(policy.name()).task(), Split.TRAIN))
                .toList();
    }

    private static boolean hasImages(Recipe part, Task task, Split split) {
        Task source = DerivedTask.source(task);
        if (source instanceof RowTask rows) {
            return rows.columns().containsKey(RowTask.IMAGES);
        }
        if (source instanceof SnapshotTask rows && rows.settings().columns().containsKey(RowTask.IMAGES)) {
            return true;
        }
        Guarded<Task> guarded = Guarded.of(task, part.engine().componentTimeoutSeconds());
        // The first problem usually decides, and drawing images takes time.
        return hasImages(guarded, new Seed(part.seed()), split, 1)
                || hasImages(guarded, new Seed(part.seed()), split, PROBED);
    }

    private static boolean hasImages(Guarded<Task> task, Seed seed, Split split, int problems) {
        long size = task.call("its size", it -> it.size(split));
        return task.callEach(
                        LongStream.range(0, Math.min(problems, size)).boxed().toList(),
                        index -> "problem %d of split %s".formatted(index, split),
                        (it, index) -> ProblemImages.any(it.problem(seed, split, index)))
                .contains(true);
    }

    private static Vision vision(ModelSpec model) {
        return TokenizerCache.prompts(model).processor().vision();
    }
}
