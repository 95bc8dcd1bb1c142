package org.waggle.driver.run;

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
import org.apache.hadoop.fs.Path;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.ModelRecipe;
import org.waggle.common.recipe.ModelRecipe.Pretrained;
import org.waggle.common.recipe.Objection;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.recipe.TrainingSignal;
import org.waggle.common.spi.Reward;
import org.waggle.common.storage.Storage;
import org.waggle.driver.memory.JudgePlan;
import org.waggle.driver.memory.OffloadSupport;
import org.waggle.executor.model.Model;
import org.waggle.executor.model.Models;
import org.waggle.executor.reward.judge.ModelJudge;

/**
 * Phases of a run that train one model. Only that is held as state; a model that an earlier part has trained lies whole
 * in the checkpoint of its last step, which is kept.
 *
 * @param recipe these phases alone, with what earlier parts have trained
 * @param from steps before them
 * @param to their last step
 * @param folders where the models lie that earlier parts have trained or nobody trains, by name
 */
record Part(Recipe recipe, int from, int to, Map<String, String> folders) {
    /**
     * The parts of a run, in order.
     *
     * @param checkpoint folder of the checkpoint after a step
     */
    static List<Part> of(Recipe recipe, IntFunction<Path> checkpoint) {
        return of(recipe, checkpoint, step -> true);
    }

    /**
     * The parts of a run that may have begun.
     *
     * @param isSaved see {@link Recipe#parts(IntPredicate)}
     */
    static List<Part> of(Recipe recipe, IntFunction<Path> checkpoint, IntPredicate isSaved) {
        String previous = "";
        List<Part> parts = new ArrayList<>();
        Map<String, String> folders = published(recipe);
        int from = 0;
        for (Recipe own : recipe.parts(isSaved)) {
            String model = own.phases().get(0).model();
            int to = from + own.totalSteps();
            String before = folders.get(
                    recipe.models().get(model) instanceof ModelRecipe.Copy copy && !model.equals(previous)
                            ? copy.model()
                            : model);
            Recipe goingOn =
                    before == null ? own : own.with(own.seed(), own.trained().asTrained(before));
            if (own.phases().get(0).judgesItself(own) && goingOn.trained() instanceof Pretrained start) {
                folders.put(model, start.path());
            }
            Part part = new Part(withJudges(goingOn, folders, asksRewards(own)), from, to, Map.copyOf(folders));
            // Now rather than when the phase begins.
            own.phases().stream()
                    .filter(phase -> !phase.rewards().isEmpty())
                    .forEach(phase -> part.judged(own.of(phase)));
            parts.add(part);
            folders.put(model, new Path(checkpoint.apply(to), model).toString());
            from = to;
            previous = model;
        }
        return parts;
    }

    /** Returns this part's models as they were before any part of the run trained them, [nodes]. */
    List<Model> initialModels(Recipe run, Storage storage) {
        return Models.ofNodes(run.with(run.name(), recipe.phases()), storage);
    }

    /** A recipe of the same models, whose rewards ask the judges where they lie. */
    Recipe judged(Recipe other) {
        return withJudges(other, folders, true);
    }

    /** The same for evaluators: those of a judge that isn't trained yet are left out. */
    Recipe measured(Recipe other) {
        return withJudges(other, folders, false);
    }

    /** Whether a phase learns from the recipe's rewards, and not from its own. */
    private static boolean asksRewards(Recipe recipe) {
        return recipe.phases().stream()
                .anyMatch(phase -> phase.signals().contains(TrainingSignal.REWARDS)
                        && phase.rewards().isEmpty());
    }

    /** Where the models lie that no phase trains, by name. */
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
     * Rewards that name a model of the recipe ask it where it lies. One that is still to be trained judges nothing yet.
     *
     * @param areAsked whether phases learn from these rewards, so that none may be missing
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
        return rewards.equals(own.rewards()) ? own : own.with(rewards);
    }

    /** A reward that asks models where they lie; those of the recipe that lie nowhere yet are written down. */
    private static Reward found(Reward reward, Recipe recipe, Map<String, String> folders, Set<String> untrained) {
        return ((Reward) ModelJudge.inheritingQuantization(reward, recipe)).asking(model -> {
            if (recipe.models().containsKey(model) && !folders.containsKey(model)) {
                untrained.add(model);
            }
            return recipe.models().containsKey(model) ? folders.getOrDefault(model, model) : model;
        });
    }

    /** What is wrong with the models that rewards ask, as far as they are there before the run, or with offloading. */
    static Optional<Objection> objection(Recipe recipe, Storage storage) {

        try {
            of(recipe, step -> new Path("checkpoint"));
            return new JudgePlan(recipe, storage).objection().or(() -> OffloadSupport.objection(recipe, storage));
        } catch (RunException e) {
            return Optional.of(new Objection("rewards", String.valueOf(e.getMessage())));
        }
    }
}
