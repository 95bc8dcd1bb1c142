package org.waggle.driver.run.memory.estimate;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BinaryOperator;
import java.util.function.ToIntFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.spark.SparkConf;
import org.waggle.common.data.Records;
import org.waggle.common.recipe.EngineRecipe;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.spi.Sampler;
import org.waggle.common.storage.Storage;
import org.waggle.driver.run.memory.estimate.MemoryPart.Owner;
import org.waggle.driver.run.memory.estimate.MemoryPart.When;
import org.waggle.executor.engine.ActivationReuse;
import org.waggle.executor.engine.ActivationReuse.Extent;
import org.waggle.executor.engine.KvCache;
import org.waggle.executor.model.policy.ModelSpec;

/**
 * Estimates the memory use of a whole recipe. Model files are read once, so that other settings can be tried cheaply.
 *
 * @param recipe with the settings changed so far
 * @param gpus the GPUs of one process that the estimate assumes
 */
public record RunMemory(Recipe recipe, List<Loaded> parts, ProcessGpus gpus, Optional<Extent> reused) {
    /**
     * The models of one of the recipe's parts.
     *
     * @param otherBytes the weights of further models, such as image encoders
     */
    record Loaded(List<PlannedModel> nodes, List<JudgeFootprint> judges, double otherBytes) {
        private Stream<MemoryNeed.Stage> stages(Recipe part, Device device, ProcessGpus gpus, Optional<Extent> reused) {
            return places(part, device, gpus).flatMap(place -> {
                List<List<MemoryPart>> models = new ArrayList<>();
                // A search calls its rewards while the policy's KV cache exists.
                double nested = device.isGpu() && searchesWithRewards(part) ? JudgeFootprint.laneBytes(judges) : 0;
                MemoryPart scoring =
                        new MemoryPart(When.GENERATION, Owner.ROLLOUT_LANE, "scoring", nested, "").on(device);
                nodes.forEach(node -> models.add(Stream.concat(
                                new MemoryPlan(part, node, device, gpus, reused, place).parts().stream(),
                                Stream.of(scoring))
                        .toList()));
                judges.forEach(
                        judge -> models.add(place.isDivided() ? besideParts(judge, part, place) : judge.parts(device)));
                models.add(
                        List.of(new MemoryPart(When.ALWAYS, Owner.PROCESS, "other models", otherBytes, "").on(device)));
                // Generation is the same on every GPU.
                return MemoryNeed.Stage.of(models).filter(stage -> stage.work() == When.GRADIENT || place.index() == 0);
            });
        }

        /**
         * Returns a scoring model's memory in a run whose lanes span GPUs. It needs a whole copy for a search, and in
         * tasks that run an LLM judge. That copy gives way to training, unless scoring runs at the same time.
         */
        private List<MemoryPart> besideParts(JudgeFootprint judge, Recipe part, LaneGpu place) {
            List<MemoryPart> parts = new ArrayList<>(judge.generates() ? List.of() : judge.share(place));
            if (searchesWithRewards(part) || judges.stream().anyMatch(JudgeFootprint::generates)) {
                boolean stays = part.rollouts().staleness() > 0;
                judge.parts(Device.GPU)
                        .forEach(whole -> parts.add(
                                stays ? whole.named("whole " + whole.what()) : whole.during(When.GENERATION)));
            }
            return parts;
        }
    }

    private static Stream<LaneGpu> places(Recipe part, Device device, ProcessGpus gpus) {
        return LaneGpu.all(device.isGpu() ? gpus.span(part.engine()) : 1);
    }

    /** Reads the models that a recipe names. */
    public static RunMemory of(Recipe recipe, Storage storage) {
        JudgePlan judges = new JudgePlan(recipe, storage);
        return new RunMemory(
                recipe, recipe.parts().stream().map(judges::loaded).toList(), ProcessGpus.ONE, Optional.empty());
    }

    /** Returns the estimate for all GPUs that a session's processes have, instead of one. */
    public RunMemory onGpusOf(SparkConf conf) {
        return on(ProcessGpus.of(conf, engine().placement()));
    }

    /** Returns the estimate for processes with these GPUs. */
    public RunMemory on(ProcessGpus others) {
        return new RunMemory(recipe, parts, others, reused);
    }

    /** Returns whether a recipe's rewards run during decoding. */
    public static boolean searchesWithRewards(Recipe recipe) {
        return SlotRange.samplers(recipe).stream().anyMatch(Sampler::usesRewards);
    }

    /** Returns the engine settings of {@link #recipe}. */
    public EngineRecipe engine() {
        return recipe.engine();
    }

    Stream<ModelSpec> trained() {
        return parts.stream().flatMap(part -> part.nodes().stream()).map(PlannedModel::spec);
    }

    /** Returns what all parts of the run need on a device. */
    public MemoryNeed need(Device device) {
        List<Recipe> recipes = recipe.parts();
        return new MemoryNeed(
                IntStream.range(0, parts.size())
                        .boxed()
                        .flatMap(i -> parts.get(i).stages(recipes.get(i), device, gpus, reused))
                        .toList(),
                engine(),
                gpus);
    }

    /** Returns the memory plan of one swarm node's model in one of the {@link Recipe#parts()}, on its fullest GPU. */
    public MemoryPlan plan(int part, int node, Device device) {
        Recipe own = recipe.parts().get(part);
        return places(own, device, gpus)
                .map(place -> new MemoryPlan(own, parts.get(part).nodes().get(node), device, gpus, reused, place))
                .max(Comparator.comparingDouble(MemoryPlan::gpuGradientBytes))
                .orElseThrow();
    }

    /** Returns the estimate with micro-batches of at least the longest training item, which gets one of its own. */
    public RunMemory withLongestItem() {
        int tokens = plans(Device.CPU).mapToInt(MemoryPlan::longestItem).reduce(engine().microBatchTokens(), Math::max);
        return withEngine("micro-batch-tokens", tokens);
    }

    /** Returns the largest size, in MiB, that a function gives the KV cache of any model on a GPU. */
    public int kvCacheMib(ToIntFunction<KvCache> size) {
        return plans(Device.GPU)
                .flatMap(plan -> plan.kvCache().stream())
                .mapToInt(size)
                .max()
                .orElse(0);
    }

    /** Returns the estimate for a run on a CPU that keeps its rollouts' activations. */
    public RunMemory reusing(Extent extent) {
        return new RunMemory(recipe, parts, gpus, Optional.of(extent));
    }

    /** Returns what each phase keeps of its rollouts' activations, by name: in a swarm, enough for any node. */
    public Map<String, ActivationReuse> reuse(Device device) {
        return plans(device)
                .flatMap(plan -> plan.reuse().stream())
                .flatMap(reuse -> reuse.byPhase().entrySet().stream())
                .collect(Collectors.toMap(
                        Map.Entry::getKey,
                        Map.Entry::getValue,
                        BinaryOperator.maxBy(Comparator.comparingInt(ActivationReuse::tokens))));
    }

    private Stream<MemoryPlan> plans(Device device) {
        return IntStream.range(0, parts.size())
                .boxed()
                .flatMap(part ->
                        IntStream.range(0, parts.get(part).nodes().size()).mapToObj(node -> plan(part, node, device)));
    }

    /** Returns whether a run would accept these settings. */
    public boolean isValid() {
        return recipe.contradictions().isEmpty()
                && trained()
                        .allMatch(model ->
                                MemorySupport.findError(engine(), model).isEmpty());
    }

    /** Returns the estimate with another value for a component of {@link Recipe}. */
    public RunMemory with(String key, Object value) {
        return new RunMemory(Records.with(recipe, key, value), parts, gpus, reused);
    }

    /** Returns the estimate with another value for a component of {@link EngineRecipe}. */
    public RunMemory withEngine(String key, Object value) {
        return with("engine", Records.with(engine(), key, value));
    }

    /** Returns the estimate with a change to each trained model. */
    public RunMemory withTrained(UnaryOperator<ModelSpec> change) {
        UnaryOperator<PlannedModel> changed = node -> new PlannedModel(
                node.base().with(change.apply(node.spec())), node.longestPrompt(), node.references(), node.towers());
        return withParts(
                part -> new Loaded(part.nodes().stream().map(changed).toList(), part.judges(), part.otherBytes()));
    }

    /** Returns the estimate with a change to each reward model and local judge. */
    public RunMemory withJudges(UnaryOperator<JudgeFootprint> change) {
        return withParts(part ->
                new Loaded(part.nodes(), part.judges().stream().map(change).toList(), part.otherBytes()));
    }

    private RunMemory withParts(UnaryOperator<Loaded> change) {
        return new RunMemory(recipe, parts.stream().map(change).toList(), gpus, reused);
    }
}
