package org.waggle.driver.run.session;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.hadoop.fs.Path;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.DeferredRecipeError;
import org.waggle.common.recipe.ModelRecipe;
import org.waggle.common.recipe.ModelRecipe.Pretrained;
import org.waggle.common.recipe.OptimizerRecipe;
import org.waggle.common.recipe.PhaseRecipe;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.recipe.TrainingSignal;
import org.waggle.common.spi.Reward;
import org.waggle.common.storage.Storage;
import org.waggle.driver.run.memory.estimate.JudgePlan;
import org.waggle.driver.run.memory.estimate.MemorySupport;
import org.waggle.executor.model.Model;
import org.waggle.executor.model.Models;
import org.waggle.executor.rollout.inference.ModelJudge;

/**
 * Consecutive phases of a run that train one model. Only that model is held as training state. A model trained by an
 * earlier part is stored in that part's last checkpoint or its {@linkplain Handover best}, which are never pruned.
 *
 * @param recipe the recipe with only these phases, pointing to the models that earlier parts trained
 * @param from number of steps before this part
 * @param to the last step of this part
 * @param folders folders by model name, for models that earlier parts trained or that no phase trains
 */
public record RunPart(Recipe recipe, int from, int to, Map<String, String> folders) {
    /**
     * Returns the parts of a run, in order.
     *
     * @param checkpoint maps a part's last step to the checkpoint folder that later parts read
     */
    public static List<RunPart> of(Recipe recipe, IntFunction<Path> checkpoint) {
        return of(recipe, checkpoint, step -> true);
    }

    /**
     * Returns the parts of a run that may already have checkpoints.
     *
     * @param isSaved see {@link Recipe#parts(IntPredicate)}
     */
    public static List<RunPart> of(Recipe recipe, IntFunction<Path> checkpoint, IntPredicate isSaved) {
        String previous = "";
        List<RunPart> parts = new ArrayList<>();
        Map<String, String> folders = published(recipe);
        int from = 0;
        for (Recipe own : recipe.parts(isSaved)) {
            String model = own.phases().get(0).model();
            int to = Recipe.limitedSteps((long) from + own.totalSteps());
            String before = folders.get(
                    recipe.models().get(model) instanceof ModelRecipe.Copy copy && !model.equals(previous)
                            ? copy.model()
                            : model);
            Recipe goingOn = before == null
                    ? own
                    : own.withSeedAndModel(own.seed(), own.trained().asTrained(before));
            if (own.phases().get(0).judgesItself(own) && goingOn.trained() instanceof Pretrained start) {
                folders.put(model, start.path());
            }
            RunPart part =
                    new RunPart(withJudges(goingOn, folders, usesTopLevelRewards(own)), from, to, Map.copyOf(folders));
            // Validate each phase's own rewards now, rather than when the phase starts.
            own.phases().stream()
                    .filter(phase -> !phase.rewards().isEmpty())
                    .forEach(phase -> part.withRewardModels(own.of(phase)));
            parts.add(part);
            folders.put(model, new Path(checkpoint.apply(to), model).toString());
            from = to;
            previous = model;
        }
        return parts;
    }

    /**
     * Returns the steps whose checkpoints are never pruned: the last of this part, and of each of its phases that
     * trains. A phase that hands its optimizer's moments on, as the rounds of a loop do, has not ended the training.
     */
    public IntStream lastingSteps() {
        IntStream.Builder steps = IntStream.builder().add(to);
        List<PhaseRecipe> phases = recipe.phases();
        long end = from;
        for (int i = 0; i + 1 < phases.size(); i++) {
            end += phases.get(i).steps();
            if (phases.get(i).trains() && phases.get(i + 1).optimizer().moments() == OptimizerRecipe.Moments.FRESH) {
                steps.add(Recipe.limitedSteps(end));
            }
        }
        return steps.build();
    }

    /** Returns the {@link #lastingSteps()} of all parts. */
    public static Set<Integer> lastingSteps(List<RunPart> parts) {
        return parts.stream().flatMapToInt(part -> part.lastingSteps()).boxed().collect(Collectors.toSet());
    }

    /** Returns the first part that has steps left after {@code ended}, or else the last. */
    public static RunPart next(List<RunPart> parts, int ended) {
        return parts.stream().filter(part -> ended < part.to).findFirst().orElse(parts.get(parts.size() - 1));
    }

    /** Returns this part's models as they were before any part of the run trained them, [nodes]. */
    public List<Model> initialModels(Recipe run, Storage storage) {
        return Models.ofNodes(run.withPhases(run.name(), recipe.phases()), storage);
    }

    /**
     * Returns {@code other} with the model names in its rewards replaced by the folders of those models. It must
     * declare the same models as this part's recipe.
     */
    public Recipe withRewardModels(Recipe other) {
        return withJudges(other, folders, true);
    }

    /**
     * Returns {@code other} prepared for evaluation. Resolves model names like {@link #withRewardModels}, but omits
     * each reward whose model is not trained yet, and the evaluators that use it.
     */
    public Recipe measured(Recipe other) {
        return withJudges(other, folders, false);
    }

    /** Returns whether any phase trains on the recipe's top-level rewards rather than its own. */
    private static boolean usesTopLevelRewards(Recipe recipe) {
        return recipe.phases().stream()
                .anyMatch(phase -> phase.signals().contains(TrainingSignal.REWARDS)
                        && phase.rewards().isEmpty());
    }

    /** Returns the paths of the pretrained models that no phase trains, by name. */
    private static Map<String, String> published(Recipe recipe) {
        Map<String, String> folders = new HashMap<>();
        recipe.models().forEach((name, model) -> {
            if (model instanceof Pretrained published
                    && recipe.phases().stream().noneMatch(phase -> phase.model().equals(name))) {
                folders.put(name, published.path());
            }
        });
        return folders;
    }

    /**
     * Replaces the model names in rewards with the models' folders, and drops rewards whose model is not trained yet.
     *
     * @param areAsked whether phases train on these rewards, which makes an untrained model an error
     */
    private static Recipe withJudges(Recipe own, Map<String, String> folders, boolean areAsked) {
        Map<String, Reward> rewards = new TreeMap<>();
        own.rewards().forEach((name, reward) -> {
            Set<String> untrained = new TreeSet<>();
            Reward found = found(reward, own, folders, untrained);
            if (untrained.isEmpty()) {
                rewards.put(name, found);
            } else if (areAsked) {
                throw RunException.input(
                        "Invalid rewards.%s.model: %s (must be trained by a phase before %s)",
                        name, untrained.iterator().next(), own.phases().get(0).name());
            }
        });
        return rewards.equals(own.rewards()) ? own : own.withRewards(rewards);
    }

    /** Replaces a reward's model names with folders. Adds recipe models without a folder yet to {@code untrained}. */
    private static Reward found(Reward reward, Recipe recipe, Map<String, String> folders, Set<String> untrained) {
        return ((Reward) ModelJudge.inheritingQuantization(reward, recipe)).asking(model -> {
            if (recipe.models().containsKey(model) && !folders.containsKey(model)) {
                untrained.add(model);
            }
            return recipe.models().containsKey(model) ? folders.getOrDefault(model, model) : model;
        });
    }

    /**
     * Returns the first error, if any, in the recipe's offloading settings or in the models that its rewards use. Only
     * models that exist before the run starts can be checked.
     */
    public static Optional<DeferredRecipeError> findError(Recipe recipe, Storage storage) {

        try {
            of(recipe, step -> new Path("checkpoint"));
            return new JudgePlan(recipe, storage).findError().or(() -> MemorySupport.findError(recipe, storage));
        } catch (RunException e) {
            return Optional.of(new DeferredRecipeError("rewards", e.marked()));
        }
    }
}
