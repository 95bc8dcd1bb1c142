package org.waggle.executor.model;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.waggle.common.checkpoint.CheckpointStore;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.data.Seed;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.AdapterRecipe;
import org.waggle.common.recipe.AdapterRecipe.Kept;
import org.waggle.common.recipe.AdapterRecipe.Lora;
import org.waggle.common.recipe.ModelRecipe;
import org.waggle.common.recipe.ModelRecipe.Pretrained;
import org.waggle.common.recipe.ModelRecipe.RandomLlama;
import org.waggle.common.recipe.PhaseRecipe;
import org.waggle.common.recipe.PromptRecipe;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.recipe.RolloutsRecipe;
import org.waggle.common.spi.Objective;
import org.waggle.common.storage.Storage;
import org.waggle.executor.engine.ScoredToken;
import org.waggle.executor.model.lora.FrozenParameters;
import org.waggle.executor.model.lora.LoraCheck;
import org.waggle.executor.model.lora.PromptTuning;
import org.waggle.executor.model.peft.AdapterConfig;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.model.policy.ValueHead;
import org.waggle.executor.model.unread.GenerationSettings;

/** Opens and validates a recipe's models. */
public final class Models {
    private Models() {}

    /** Returns the model that each node trains, named after the node. */
    public static List<Model> ofNodes(Recipe recipe, Storage storage) {
        return ofNodes(recipe, storage, ScoredToken.LAST);
    }

    private static List<Model> ofNodes(Recipe recipe, Storage storage, ScoredToken token) {
        List<PhaseRecipe> phases = recipe.phases();
        String name = phases.get(phases.size() - 1).model();
        if (!recipe.nodes().isEmpty()) {
            phases.forEach(phase -> requireSame(name, phase));
        }
        requireOneKind(
                recipe,
                phases.stream().filter(phase -> phase.model().equals(name)).toList());
        Map<String, Model> opened = new TreeMap<>();
        List<Model> models = new ArrayList<>();
        recipe.allNodes()
                .forEach((node, settings) ->
                        models.add(opened.computeIfAbsent(settings.model(), model -> open(model, recipe, storage))
                                .named(node)));
        models.replaceAll(model -> model.spec().isClassifier() ? RewardModels.forTraining(model, token) : model);
        return models;
    }

    /** Like {@link #ofNodes}, for a run that may be resuming. Its models keep the form that its checkpoint has. */
    public static List<Model> ofRun(Recipe recipe, Storage storage, RunFolder folder) {
        List<Model> models = ofNodes(recipe, storage, ModelMigration.scoredToken(storage, folder));
        if (models.stream().noneMatch(ModelMigration::mayDifferFromSaved)) {
            return models;
        }
        CheckpointStore store = new CheckpointStore(storage, folder.checkpoints());
        return store.latestIntact(message -> {})
                .map(manifest -> store.folder(manifest.step()))
                .map(saved -> models.stream()
                        .map(model -> ModelMigration.asSaved(model, storage, saved))
                        .toList())
                .orElse(models);
    }

    private static Model open(String name, Recipe recipe, Storage storage) {
        ModelRecipe model = recipe.model(name);
        if (model == null) {
            throw new IllegalStateException("Missing value: models." + name);
        }
        Model opened = open(name, model, recipe, storage).withBaseFingerprint();
        requireTrainable(name, model, opened.spec(), recipe);
        if (opened.spec().isEncoder() && trains(name, recipe).anyMatch(Objective::readsHiddenStates)) {
            throw RunException.input(
                    "Invalid objective: it reads hidden states, and models.%s is an encoder (use a decoder, or the objective bradley-terry)",
                    name);
        }
        return RewardModels.withAttributes(opened, trains(name, recipe).toList())
                .withHints(GenerationSettings.ignoredIn(recipe, opened.spec()));
    }

    private static void requireTrainable(String name, ModelRecipe model, ModelSpec spec, Recipe recipe) {
        if (!model.frozen().isEmpty()) {
            refuse(new FrozenParameters(model.frozen(), spec.trained()).findError("models.%s.frozen".formatted(name)));
        }
        PromptTuning.validate(recipe, spec);
        if (recipe.rollouts() instanceof RolloutsRecipe.Vllm
                && spec.adapter() instanceof Lora lora
                && !lora.modulesToSave().isEmpty()) {
            throw RunException.input(
                    "Invalid models.%s.adapter: it trains %s in full, which vLLM cannot load with an adapter (remove"
                            + " modules-to-save, or generate with rollouts: local)",
                    name, lora.modulesToSave());
        }
    }

    private static void refuse(Optional<String> error) {
        error.ifPresent(message -> {
            throw RunException.input("%s", message);
        });
    }

    private static void requireSame(String name, PhaseRecipe phase) {
        if (!phase.model().equals(name)) {
            throw RunException.input(
                    "Invalid phases.%s.model: %s (must be %s: a swarm trains one model)",
                    phase.name(), phase.model(), name);
        }
    }

    /** Rejects using one model as both a language model and a reward model, which has no LM head. */
    private static void requireOneKind(Recipe recipe, List<PhaseRecipe> phases) {
        PhaseRecipe first = phases.get(0);
        boolean writes = first.objective().trainsWriter();
        for (PhaseRecipe phase : phases) {
            if (phase.objective().trainsWriter() != writes) {
                throw RunException.input(
                        "Invalid phases.%s: %s (must name another model: phase %s trains %s)",
                        phase.name(),
                        writes
                                ? "trains a reward model"
                                : "%s a language model".formatted(phase.trains() ? "trains" : "needs"),
                        first.name(),
                        writes ? "a language model" : "a reward model");
            }
        }
        if (!writes && !recipe.evaluators().isEmpty()) {
            throw RunException.input(
                    "Invalid evaluators: %s (must be {}: a reward model does not generate text; use"
                            + " waggle evaluate --ranked)",
                    recipe.evaluators().keySet());
        }
    }

    private static Model open(String name, ModelRecipe model, Recipe recipe, Storage storage) {
        ValueHead head = ValueHead.of(name, recipe);
        int values = head.values();
        boolean judges = trains(name, recipe).anyMatch(objective -> !objective.trainsWriter());
        if (model instanceof Pretrained pretrained) {
            ModelSource source = ModelSource.resolve(storage, pretrained.path());
            ModelFolder folder = source.folder();
            PromptRecipe prompts = pretrained.chatTemplate().isEmpty()
                    ? pretrained.prompts()
                    : OwnTokenizer.withoutTemplate(pretrained.prompts());
            Model opened = judges
                    ? ClassifierHead.seeded(
                            folder.judge(name, prompts, values),
                            new Seed(recipe.seed()).at("model").at(name))
                    : folder.writer(name, prompts, head);
            return withAdapter(
                    RewardModels.withInput(
                            source.withUnreadParts(withTokenizer(quantized(opened, pretrained), pretrained)),
                            pretrained,
                            recipe),
                    pretrained,
                    new Seed(recipe.seed()),
                    source);
        }
        if (model instanceof ModelRecipe.FromConfig config) {
            return ModelSource.resolve(storage, config.path())
                    .folder()
                    .random(
                            name,
                            config.prompts(),
                            new Seed(recipe.seed()).at("model").at(name));
        }
        return judges
                ? Model.random(name, (RandomLlama) model, new Seed(recipe.seed()), values)
                : Model.random(name, (RandomLlama) model, new Seed(recipe.seed()), 0)
                        .withValues(head);
    }

    private static Model quantized(Model opened, Pretrained recipe) {
        Model model = QuantizedModels.of(opened, recipe.quantization());
        boolean trainsAll =
                recipe.adapter() instanceof AdapterRecipe.None && !(model.spec().adapter() instanceof Lora);
        if (trainsAll && model.spec().quantization().isFourBit()) {
            throw RunException.input(
                    "Invalid models.%s.adapter: none (%s weights are frozen; train an adapter with --lora or adapter: lora, or set quantization to none to train all weights%s)",
                    model.spec().name(),
                    model.spec().quantization(),
                    opened.spec().quantization().isFourBit() ? ", dequantized from " + recipe.path() : "");
        }
        return model;
    }

    private static Model withTokenizer(Model model, Pretrained recipe) {
        if (!recipe.editsFiles()) {
            return model;
        }
        ModelSpec spec = model.spec();
        ModelSpec changed = spec.with(spec.adapter(), spec.modality().editedFiles(spec, recipe));
        return new Model(changed.with(recipe.prompts()), model.weights(), model.base(), model.hints());
    }

    /** Returns the objectives of the phases that use the named model. */
    private static Stream<Objective> trains(String name, Recipe recipe) {
        return recipe.phases().stream()
                .filter(phase -> phase.model().equals(name))
                .map(PhaseRecipe::objective);
    }

    private static Model withAdapter(Model opened, Pretrained recipe, Seed seed, ModelSource source) {
        if (recipe.adapter() instanceof Lora lora) {
            if (opened.spec().adapter() instanceof Lora) {
                throw RunException.input(
                        "Invalid models.%s.path: %s (must be a full model to add an adapter to; to go on training its"
                                + " adapter, leave out the LoRA settings; to add another, merge it with waggle export)",
                        opened.spec().name(), recipe.path());
            }
            refuse(new LoraCheck(opened.spec().shape(), lora)
                    .findError("models.%s.adapter.".formatted(opened.spec().name())));
            return opened.withAdapter(lora, source, seed);
        }
        if (recipe.adapter() instanceof Kept && !(opened.spec().adapter() instanceof Lora)) {
            throw RunException.input(
                    "Invalid models.%s.adapter: kept (must have an adapter in %s; lora adds one)",
                    opened.spec().name(), recipe.path());
        }
        double dropout = recipe.adapter().dropout();
        return dropout == 0
                ? opened
                : new Model(
                        AdapterConfig.withDropout(opened.spec(), dropout),
                        opened.weights(),
                        opened.base(),
                        opened.hints());
    }
}
