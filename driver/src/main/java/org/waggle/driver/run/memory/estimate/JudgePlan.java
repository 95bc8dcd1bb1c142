package org.waggle.driver.run.memory.estimate;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.AdapterRecipe;
import org.waggle.common.recipe.DeferredRecipeError;
import org.waggle.common.recipe.EncoderInput;
import org.waggle.common.recipe.ImageRecipe;
import org.waggle.common.recipe.ModelRecipe;
import org.waggle.common.recipe.ModelRecipe.Pretrained;
import org.waggle.common.recipe.PhaseRecipe;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.recipe.TrainingSignal;
import org.waggle.common.spi.Evaluator;
import org.waggle.common.spi.Resources.Declared;
import org.waggle.common.spi.Reward;
import org.waggle.common.storage.Storage;
import org.waggle.common.warning.Warning;
import org.waggle.common.warning.WarningKind;
import org.waggle.driver.report.health.SharedHeads;
import org.waggle.executor.model.Models;
import org.waggle.executor.model.QuantizedModels;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.rollout.inference.ComponentModels;
import org.waggle.executor.rollout.inference.JudgeModel;
import org.waggle.executor.rollout.inference.LoadedModel;
import org.waggle.executor.rollout.inference.ModelJudge;

/**
 * Validates and plans the memory of a run's auxiliary models: reward models, local LLM judges and other models that
 * components load. Every scoring process holds them in addition to the policy.
 *
 * @param recipe the whole recipe, including any phases that train these models
 * @param storage Hadoop's file systems
 */
public record JudgePlan(Recipe recipe, Storage storage) {
    /** The group size assumed where the recipe does not fix one. */
    private static final int VARIABLE_GROUP = 16;

    /** Returns the first error in a scoring model, or in a reward's settings for that model. */
    public Optional<DeferredRecipeError> findError() {
        for (LoadedModel loaded : models(recipe)) {
            String key = loaded.key() + ".model";
            try {
                requireInputOnReward(loaded.model());
                ModelSpec spec = base(loaded.model()).spec();
                loaded.model().requireHead(spec);
                key = loaded.key();
                loaded.reward().validate(spec);
            } catch (RunException e) {
                return Optional.of(new DeferredRecipeError(key, e.marked()));
            }
        }
        for (Declared model : new ComponentModels(recipe).others()) {
            try {
                ComponentModels.inspect(model, storage);
            } catch (RunException e) {
                return Optional.of(new DeferredRecipeError(model.key(), e.marked()));
            }
        }
        return Optional.empty();
    }

    /**
     * Rejects {@code input}, {@code truncate} and {@code images} on a model that no phase trains. These settings take
     * effect only when training saves them with the model.
     */
    private void requireInputOnReward(JudgeModel judge) {
        if (training(judge).isPresent() || !(recipe.model(judge.source()) instanceof Pretrained model)) {
            return;
        }
        if (!model.images().equals(ImageRecipe.UNCHANGED)) {
            throw RunException.input(
                    "Invalid models.%s.images: no phase trains the model (remove it, or change the processor's files)",
                    judge.source());
        }
        if (model.truncate() || model.input() != EncoderInput.AUTO) {
            throw RunException.input(
                    "Invalid models.%s: no phase trains it (set input and truncate on the reward instead)",
                    judge.source());
        }
    }

    /** Returns the memory plan's text lines for each scoring model. An LLM judge on a remote server has none. */
    public List<String> lines(Device device) {
        return Stream.concat(
                        footprints(recipe).stream().flatMap(footprint -> footprint.lines(device).stream()),
                        new ComponentModels(recipe).others().stream().map(this::line))
                .toList();
    }

    private String line(Declared model) {
        long bytes = ComponentModels.inspect(model, storage);
        return "judge         %s: %s"
                .formatted(
                        model.value(),
                        bytes == 0
                                ? "of unknown size, not counted"
                                : MemoryPart.mebibytes((double) bytes) + " per scoring process, without activations");
    }

    /** Returns hints about the scoring models' files and heads. */
    public List<Warning> hints() {
        Stream<Warning> ofFiles = models(recipe).stream()
                .map(LoadedModel::model)
                .filter(judge -> training(judge).isEmpty())
                .flatMap(judge -> published(judge).read(storage).model().hints().stream());
        return Stream.concat(
                        ofFiles,
                        SharedHeads.hint(recipe, this::hasSeveralHeads)
                                .map(WarningKind.SHARED_REWARD_HEADS::of)
                                .stream())
                .distinct()
                .toList();
    }

    /** Describes each scoring model whose context is shorter than the longest input that the recipe allows. */
    public List<String> shortContexts() {
        return recipe.parts().stream()
                .flatMap(part ->
                        footprints(part, called(part)).stream().filter(footprint -> !isTruncated(part, footprint)))
                .flatMap(footprint -> footprint.contextHint().stream())
                .distinct()
                .toList();
    }

    /** Leaves out the judge of a task, which only words the prompts. */
    private List<LoadedModel> called(Recipe part) {
        List<Map<String, Reward>> ofPhases =
                part.phases().stream().map(PhaseRecipe::rewards).toList();
        return models(Map.of("all", List.of(part.rewards(), ofPhases, part.nodes(), part.evaluators())));
    }

    private boolean hasSeveralHeads(String source) {
        return models(recipe).stream()
                .map(LoadedModel::model)
                .filter(judge -> judge.source().equals(source))
                .anyMatch(judge -> base(judge).spec().text().values() > 1);
    }

    private boolean isTruncated(Recipe part, JudgeFootprint footprint) {
        return models(part).stream()
                .filter(loaded -> loaded.model().equals(footprint.judge()))
                .allMatch(loaded -> loaded.reward().truncates(footprint.spec()));
    }

    /** Returns the models of one part of the run: those that it trains, and those that score in it. */
    RunMemory.Loaded loaded(Recipe part) {
        Recipe scoring = recipe.withPhases(recipe.name(), part.phases());
        double others = new ComponentModels(scoring)
                .others().stream()
                        .mapToDouble(model -> (double) ComponentModels.inspect(model, storage))
                        .sum();
        List<BaseModel> references = new ReferencePlan(part, storage).models();
        return new RunMemory.Loaded(
                Models.ofNodes(part, storage).stream()
                        .map(model -> PlannedModel.of(part, model).with(references))
                        .map(model -> model.withTowers(new ImagePlan(recipe, storage).towers(part, model)))
                        .toList(),
                footprints(scoring),
                others);
    }

    private List<JudgeFootprint> footprints(Recipe some) {
        return footprints(some, models(some));
    }

    private List<JudgeFootprint> footprints(Recipe some, List<LoadedModel> models) {
        if (models.isEmpty()) {
            return List.of();
        }
        int tokens = some.parts().stream().mapToInt(this::longestSequence).max().orElse(0);
        if (tokens == 0) {
            return List.of();
        }
        return JudgeFootprint.of(models, this::base, tokens, largestGroup(some));
    }

    private static int largestGroup(Recipe some) {
        IntStream trained = some.phases().stream()
                .filter(phase -> phase.sampling().isPresent())
                .mapToInt(phase -> phase.completionsPerStep() == 0
                        ? VARIABLE_GROUP
                        : (int) Math.ceil((double) phase.completionsPerStep() / phase.problemsPerStep()));
        return IntStream.concat(trained, some.evaluators().values().stream().mapToInt(Evaluator::samples))
                .max()
                .orElse(VARIABLE_GROUP);
    }

    /**
     * Returns the token count of the longest prompt plus completion that the given part of a run scores; 0 if it scores
     * none.
     */
    private int longestSequence(Recipe part) {
        boolean generates = part.phases().get(0).objective().trainsWriter();
        boolean scores = !part.evaluators().isEmpty()
                || part.phases().stream().anyMatch(phase -> phase.signals().contains(TrainingSignal.REWARDS));
        return generates && scores
                ? Models.ofNodes(part, storage).stream()
                        .mapToInt(model -> PlannedModel.of(part, model).longestSequence(part))
                        .max()
                        .orElse(0)
                : 0;
    }

    /**
     * Returns the models that a recipe, or a part of it, loads. Excludes randomly initialized models that no phase
     * trains, which are never opened.
     */
    List<LoadedModel> models(Object some) {
        return LoadedModel.of(ModelJudge.inheritingQuantization(some, recipe)).stream()
                .filter(loaded -> training(loaded.model()).isPresent()
                        || !(recipe.model(loaded.model().source()) instanceof ModelRecipe.RandomLlama))
                .toList();
    }

    private Optional<Recipe> training(JudgeModel judge) {
        return recipe.parts().stream()
                .filter(part -> part.phases().get(0).model().equals(judge.source()))
                .findFirst();
    }

    BaseModel base(JudgeModel judge) {
        return training(judge)
                .map(part -> BaseModel.of(Models.ofNodes(part, storage).get(0)))
                .map(first -> first.with(QuantizedModels.spec(first.spec(), judge.quantization())))
                // After full fine-tuning, it is loaded from a checkpoint.
                .map(first -> first.spec().adapter() instanceof AdapterRecipe.Lora
                        ? first
                        : new BaseModel(first.spec(), judge.source(), OptionalInt.of(Float.BYTES)))
                .orElseGet(() -> BaseModel.of(published(judge).read(storage).model()));
    }

    private JudgeModel published(JudgeModel judge) {
        return recipe.model(judge.source()) instanceof Pretrained published ? judge.at(published.path()) : judge;
    }
}
