package org.waggle.driver.run.memory.estimate;

import static org.waggle.driver.run.memory.estimate.MemoryPart.mebibytes;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;
import org.waggle.common.data.Precision;
import org.waggle.common.data.Records;
import org.waggle.common.recipe.AuxiliaryGeneration;
import org.waggle.common.recipe.EngineRecipe;
import org.waggle.common.recipe.PhaseRecipe;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.recipe.RolloutsRecipe;
import org.waggle.common.recipe.StateReplicas;
import org.waggle.common.spi.Evaluator;
import org.waggle.common.spi.Objective;
import org.waggle.driver.run.memory.estimate.MemoryPart.Owner;
import org.waggle.driver.run.memory.estimate.MemoryPart.When;
import org.waggle.driver.spark.StateStorages;
import org.waggle.executor.engine.ActivationMemory;
import org.waggle.executor.engine.ActivationReuse.Extent;
import org.waggle.executor.engine.Activations;
import org.waggle.executor.engine.ComputeSettings;
import org.waggle.executor.engine.GpuMemory;
import org.waggle.executor.engine.KvCache;
import org.waggle.executor.learn.gradient.Pipeline;
import org.waggle.executor.learn.objective.UnpairedObjective;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.prompt.task.DerivedTask;
import org.waggle.executor.prompt.task.RowTask;

/**
 * Estimates one trained model's memory use from its shape and its part of the recipe.
 *
 * @param reused what is kept of the rollouts' activations; empty on a GPU
 * @param place the GPU of a gradient lane that the plan is for
 */
public record MemoryPlan(
        Recipe recipe, PlannedModel planned, Device device, ProcessGpus gpus, Optional<Extent> reused, LaneGpu place) {
    static final String GRADIENTS = "accumulated gradients";

    static final String REDUCED_GRADIENT = "reduced gradient";
    private static final int STATE_BYTES = 3 * Float.BYTES;
    private static final int PREVIEW_SLOTS = 4;

    /** The most shards that begin in one part of a divided gradient and end in another, and are therefore copied. */
    private static final int SPANNING_SHARDS = 3;

    /**
     * Returns one line per memory part, followed by the totals, of which the last is that of the plan {@code onGpu}.
     */
    public List<String> lines(MemoryPlan onGpu) {
        List<MemoryPart> parts = parts();
        String which = "        on GPU %d of a lane's %d, which needs the most".formatted(place.index(), place.span());
        List<String> lines = new ArrayList<>(List.of("memory" + (place.isDivided() ? which : "")));
        parts.forEach(part -> lines.add(part.line()));
        MemoryNeed.Stage.of(List.of(parts))
                .filter(stage -> parts.stream().anyMatch(part -> part.when() == stage.work()))
                .forEach(stage -> lines.add(sum(stage)));
        lines.add("  on a GPU    %s with one lane of each kind"
                .formatted(mebibytes(new MemoryNeed(
                                MemoryNeed.Stage.of(List.of(onGpu.parts())).toList(), engine())
                        .gpuBytes(1))));
        return lines;
    }

    private String sum(MemoryNeed.Stage stage) {
        MemoryNeed need = new MemoryNeed(List.of(stage), engine());
        String lanes = device.isGpu()
                ? "%s on a GPU with one lane, %s off-heap"
                        .formatted(mebibytes(need.gpuBytes(1)), mebibytes(need.offHeapBytes(1)))
                : "%s in a process with one lane, %s with all"
                        .formatted(mebibytes(need.offHeapBytes(1)), mebibytes(need.offHeapBytes(Integer.MAX_VALUE)));
        return "  total       %s: %s, and %s of heap"
                .formatted(Records.kebab(stage.work().name()), lanes, mebibytes(need.heapBytes(1)));
    }

    List<MemoryPart> parts() {
        List<MemoryPart> microBatch = device.isGpu() ? gpuMicroBatch() : rules().cpuMicroBatch(this);
        // On a divided model, other micro-batches keep their memory while one's images are encoded.
        double passBytes = microBatch.stream()
                .filter(part -> part.owner() == Owner.LANE && part.onGpu() == device.isGpu() && !place.isDivided())
                .mapToDouble(MemoryPart::bytes)
                .sum();
        return Stream.of(
                        device.holdsState() ? stateOnGpu() : state(),
                        trainedWeights(),
                        otherVersions(),
                        decodes() ? generation() : List.<MemoryPart>of(),
                        reuse().map(RolloutReuse::parts).orElse(List.of()),
                        gradient(),
                        microBatch,
                        TowerFootprint.parts(planned.towers(), this, passBytes))
                .flatMap(List::stream)
                .filter(part -> part.bytes() > 0)
                .toList();
    }

    /** Returns the most that this GPU holds at once for the model. */
    double gpuGradientBytes() {
        return new MemoryNeed(MemoryNeed.Stage.of(List.of(parts())).toList(), engine())
                .ofGradients()
                .gpuBytes(1);
    }

    private List<MemoryPart> trainedWeights() {
        if (!place.isDivided()) {
            return weights().trained(gpus.count());
        }
        Stream<MemoryPart> whole = weights().trained(gpus.lanes(engine())).stream()
                .filter(part -> !part.onGpu() || decodes())
                .map(part -> part.onGpu() ? part.during(When.GENERATION) : part);
        return Stream.concat(whole, place.held(share().trained()).stream().filter(MemoryPart::onGpu))
                .toList();
    }

    Optional<RolloutReuse> reuse() {
        return reused.map(extent -> new RolloutReuse(this, extent));
    }

    private List<MemoryPart> state() {
        double trained = sizes().trained();
        Precision gathered = model().precision(precision());
        boolean isInPlace = device.state() == Device.State.IN_PLACE;
        List<MemoryPart> parts = new ArrayList<>();
        parts.add(new MemoryPart(
                When.ALWAYS,
                Owner.RUN,
                "master weights and moments",
                trained * STATE_BYTES,
                "float32, in %d shards; %d copies during an update with several executors"
                        .formatted(engine().shards(), 2 * StateReplicas.max(engine().stateReplicas()))));
        if (gathered != Precision.FLOAT32 && !isInPlace) {
            parts.add(new MemoryPart(
                    When.ALWAYS,
                    Owner.RUN,
                    "weights to gather",
                    trained * gathered.bytes(),
                    "as many copies; none in a single process"));
        }
        if (recipe.copiesPolicyAsReference()) {
            parts.add(
                    new MemoryPart(When.ALWAYS, Owner.RUN, "reference model weights", trained * gathered.bytes(), ""));
        }
        parts.add(new MemoryPart(
                When.GRADIENT,
                isInPlace ? Owner.PROCESS : Owner.RUN,
                REDUCED_GRADIENT,
                trained * Float.BYTES,
                "float32; off-heap in a single process"));
        return parts;
    }

    private List<MemoryPart> stateOnGpu() {
        int shards = (engine().shards() - 1) / gpus.count() + 1;
        double bytes = (double) sizes().trained() * STATE_BYTES * shards / engine().shards();
        String remark = gpus.count() == 1 ? "float32" : "float32, %d of %d shards".formatted(shards, engine().shards());
        return List.of(
                new MemoryPart(When.ALWAYS, Owner.PROCESS, "master weights and moments", bytes, remark).on(device),
                new MemoryPart(When.GRADIENT, Owner.PROCESS, "gradients of finished tasks", waitingBytes(), "at most")
                        .on(device));
    }

    /** On an executor, the lanes that run at once are not all whose gradients wait for the update. */
    private double waitingBytes() {
        int tasks = StateStorages.gradientTasks(engine());
        int waiting = recipe.allNodes().size() == 1 ? tasks - 1 : tasks;
        return gpus.isLocal() ? 0 : (double) waiting * share().base().sizes().trained() * Float.BYTES;
    }

    private List<MemoryPart> otherVersions() {
        List<MemoryPart> parts = new ArrayList<>();
        if (recipe.copiesPolicyAsReference()) {
            parts.addAll(place.held(List.of(share().otherVersion("reference model weights", ""))));
        }
        planned.references().forEach(model -> parts.addAll(new ReferenceFootprint(model, this).parts()));
        if (recipe.evaluators().values().stream().anyMatch(Evaluator::usesInitialModel)) {
            parts.addAll(place.held(List.of(share().otherVersion("initial model weights", "; for evaluation"))));
        }
        return parts;
    }

    private boolean decodes() {
        return new AuxiliaryGeneration(recipe).evaluatesOnExecutors()
                && (!recipe.evaluators().isEmpty()
                        || recipe.phases().stream()
                                .anyMatch(phase -> phase.sampling().isPresent()));
    }

    private List<MemoryPart> generation() {
        return rules().generation(this, slots(), planned.longestSequence(recipe));
    }

    /** Returns the KV cache on a GPU without a limit; empty if the model never decodes there. */
    Optional<KvCache> kvCache() {
        return decodes()
                ? Optional.of(sizes().gpu(precision()).cache(slots(), planned.longestSequence(recipe), 0))
                : Optional.empty();
    }

    private int slots() {
        boolean onlyPreviews = recipe.rollouts() instanceof RolloutsRecipe.Vllm
                && recipe.evaluators().isEmpty();
        return onlyPreviews ? PREVIEW_SLOTS : engine().slots();
    }

    private List<MemoryPart> gradient() {
        double bytes = (double) share().base().sizes().trained() * Float.BYTES;
        boolean lanesTakeTurns = !gpus.isLocal() && engine().lanesPerTask() > gpus.lanes(engine());
        double shard = (double) sizes().trained() * Float.BYTES / engine().shards();
        double copied = place.isDivided() ? Math.min(SPANNING_SHARDS, engine().shards()) * shard : 0;
        return List.of(
                new MemoryPart(device.isGpu() ? When.GRADIENT : When.ALWAYS, Owner.LANE, GRADIENTS, bytes, "float32")
                        .on(device),
                ofLane("sum of a task's earlier lanes", lanesTakeTurns ? bytes : 0, "float32"),
                ofLane("shards that span GPUs", copied, "at most"),
                ofLane("expanded base weights", rules().expanded(weights()), "at most"),
                ofLane("dropout's masks", masks(), "at most"));
    }

    private double masks() {
        boolean isSupervised =
                recipe.phases().stream().anyMatch(phase -> phase.sampling().isEmpty());
        long perToken = isSupervised ? sizes().adapter().masks() : 0;
        return perToken == 0
                ? 0
                : (double) perToken * (device.isGpu() ? gpuMicroBatchTokens() : engine().microBatchTokens());
    }

    /** Returns the tokens of the largest micro-batch on a GPU. */
    long gpuMicroBatchTokens() {
        GpuMemory memory = sizes().gpu(precision());
        return recipe.phases().stream()
                .mapToLong(phase -> memory.microBatchTokens(
                        engine().microBatchTokens(),
                        sequencesPerItem(phase),
                        longestTrained(phase, RowTask::plannedTokens)))
                .max()
                .orElse(engine().microBatchTokens());
    }

    private List<MemoryPart> gpuMicroBatch() {
        GpuMemory whole = sizes().gpu(precision());
        GpuMemory own = share().base().sizes().gpu(precision());
        long tokens = gpuMicroBatchTokens();
        int batches = Pipeline.depth(place.span());
        double offloaded = (double) batches * whole.offloaded(engine().offload(), tokens);
        // A micro-batch holds what one part has sent, until the next has sent its own.
        double sent = place.isDivided() ? 2.0 * batches * whole.hiddenStates(tokens) : 0;
        return List.of(
                ofLane(
                        "micro-batch",
                        (double) own.training(activations(), tokens, engine().headChunkTokens())
                                - own.offloaded(engine().offload(), tokens),
                        "at most: activations and logits of %,d tokens%s"
                                .formatted(tokens, batches == 1 ? "" : ", with %d under way".formatted(batches))),
                new MemoryPart(When.GRADIENT, Owner.LANE, "offloaded layer inputs", offloaded, "float32"),
                new MemoryPart(When.GRADIENT, Owner.LANE, "hidden states between GPUs", sent, "float32"));
    }

    /** Returns the tokens of the longest training item. Offline rows without a length limit may fill the context. */
    int longestItem() {
        return recipe.phases().stream()
                .mapToInt(phase -> (int) Math.min(
                        Integer.MAX_VALUE,
                        (long) sequencesPerItem(phase)
                                * longestTrained(
                                        phase, rows -> rows.maxTokens() == 0 ? Integer.MAX_VALUE : rows.maxTokens())))
                .max()
                .orElse(0);
    }

    static int sequencesPerItem(PhaseRecipe phase) {
        Objective objective = phase.objective();
        return UnpairedObjective.in(objective)
                .map(unpaired -> unpaired.sequencesPerItem(phase.problemsPerStep()))
                .orElse((objective.comparesPairs() ? 2 : 1) + (objective.comparesTypical() ? 1 : 0));
    }

    /**
     * Returns the tokens of the longest sequence that a phase trains on; 0 for an offline phase on a generated task,
     * which has no length limit.
     *
     * @param rowTokens gives the longest row of an offline phase's dataset
     */
    int longestTrained(PhaseRecipe phase, ToIntFunction<RowTask> rowTokens) {
        if (phase.sampling().isPresent()) {
            return planned.longestSequence(recipe);
        }
        return DerivedTask.source(recipe.of(phase).node(model().name()).task()) instanceof RowTask dataset
                ? model().modality().withinContext(rowTokens.applyAsInt(dataset))
                : 0;
    }

    MemoryPart ofLane(String what, double bytes, String remark) {
        return new MemoryPart(When.GRADIENT, Owner.LANE, what, bytes, remark).on(device);
    }

    MemoryPart ofRolloutLane(String what, double bytes, String remark) {
        return new MemoryPart(When.GENERATION, Owner.ROLLOUT_LANE, what, bytes, remark).on(device);
    }

    WeightMemory weights() {
        return new WeightMemory(planned.base(), precision(), engine().offload(), device);
    }

    /** Returns the weights that this plan's GPU holds for gradients. */
    WeightMemory share() {
        return new WeightMemory(place.share(planned.base()), precision(), engine().offload(), device);
    }

    Activations activations() {
        return ComputeSettings.of(engine(), OptionalInt.empty()).activations();
    }

    ModelSizes sizes() {
        return planned.base().sizes();
    }

    private ModelSpec model() {
        return planned.spec();
    }

    Precision precision() {
        return engine().precision();
    }

    /** Returns the dtype of activations and caches. */
    Precision computed() {
        return device.computed(precision());
    }

    /** Estimates a gradient pass on the CPU, which must be this plan's device. */
    ActivationMemory activationMemory() {
        return model().shape().activationMemory(precision(), device.cpu().orElseThrow());
    }

    EngineRecipe engine() {
        return recipe.engine();
    }

    MemoryPart layerActivations(String kept) {
        int tokens = engine().microBatchTokens();
        return ofLane(
                "activations",
                (double) activationMemory().layers(activations(), tokens),
                "%,d tokens, %s".formatted(tokens, kept));
    }

    private MemoryRules rules() {
        return MemoryRules.of(model());
    }
}
