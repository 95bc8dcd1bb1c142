package org.waggle.common.recipe;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.waggle.common.data.Auto;
import org.waggle.common.data.Choice;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Records;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.failure.Check;
import org.waggle.common.spi.Environment;
import org.waggle.common.spi.Evaluator;
import org.waggle.common.spi.Reward;
import org.waggle.common.spi.Task;
import org.waggle.common.spi.Tracker;

@Doc("The configuration of a post-training run.")
public record Recipe(
        @Doc("Run name. The output folder is runs/NAME unless --run is set. Defaults to the file name, numbered"
                + " (NAME-2) if that run exists.")
        String name,

        @Default("1") @Doc("Random seed. The same seed reproduces the run.")
        long seed,

        @Doc("Models by name. Each phase trains one of them.")
        Map<String, ModelRecipe> models,

        @Doc("Dataset or problem generator. Defaults to the first task set in a phase.")
        Task task,

        @Default("none") @Doc("Tools or a game that the policy interacts with over several turns.")
        Environment environment,

        @Default(EpisodeRecipe.DEFAULT_KEYS) @Doc("Limits on the turns and tokens of an episode.")
        EpisodeRecipe episodes,

        @Default("{}") @Doc("Reward functions by name. Each scores every completion and forms one reward channel.")
        Map<String, Reward> rewards,

        @Auto(Choice.EVALUATORS) @Doc("Evaluations on the held-out set by name, logged as eval/NAME/METRIC.")
        Map<String, Evaluator> evaluators,

        @Default("{}") @Doc("How the run evaluates, and the loss on the held-out set.")
        ValidationRecipe validation,

        @Default("{}") @Doc("Parallelism, precision and memory settings.")
        EngineRecipe engine,

        @Default("{}") @Doc("Checkpoint frequency and retention.")
        CheckpointRecipe checkpoints,

        @Default("{}")
        @Doc("Policies of a swarm by name, trained in parallel with separate weights; {} trains a single policy.")
        Map<String, NodeRecipe> nodes,

        @Default("none") @Doc("How nodes share their rollouts.")
        ExchangeRecipe exchange,

        @Default("none") @Doc("Recurring training on new data.")
        ScheduledRecipe scheduled,

        @Default("[]") @Doc("Experiment trackers, such as TensorBoard or MLflow.")
        List<Tracker> trackers,

        @Default("local") @Doc("Where RL phases sample: on the executors, or from vLLM servers.")
        RolloutsRecipe rollouts,

        @Default("{}") @Doc("Which warnings stop the run.") WarningsRecipe warnings,

        @Default("none") @Doc("Trials that choose the learning rate or other settings.")
        TuningRecipe tuning,

        @Default("[grpo]") @Doc("Training phases, run in order.")
        List<PhaseRecipe> phases)
        implements Serializable {

    /** Validates individual keys; {@link #contradictions} validates their combinations. */
    public Recipe {
        RunName.require(name);
        Check.that(!models.isEmpty(), "models", "{}", "must name at least one model");
        Check.that(!phases.isEmpty(), "phases", "[]", "must have at least one phase");
        requireChannels(rewards);
        models = new TreeMap<>(models);
        rewards = new TreeMap<>(rewards);
        evaluators = new TreeMap<>(evaluators);
        nodes = new TreeMap<>(nodes);
        trackers = List.copyOf(trackers);
        phases = List.copyOf(phases);
    }

    /** Rejects reward channel names that are reserved for metrics. */
    public static void requireChannels(Map<String, Reward> rewards) {
        for (String taken : List.of("mean", "std", "dropped")) {
            Check.that(!rewards.containsKey(taken), "rewards", taken, "is the name of a metric; choose another");
        }
    }

    /** Returns all conflicts between keys, one sentence each; empty for a valid recipe. */
    public List<String> contradictions() {
        return new RecipeContradictions(this).find();
    }

    /** Returns whether trials have yet to choose some of the settings. */
    public boolean needsTuning() {
        return !(tuning instanceof TuningRecipe.None);
    }

    /** Returns whether completions are multi-turn episodes. */
    public boolean hasEnvironment() {
        return !(environment instanceof Environment.None);
    }

    /** Returns the metrics of evaluators and of validation, without the prefix {@code eval/}. */
    public SortedSet<String> measured() {
        SortedSet<String> names = evaluatorMetrics();
        phases.forEach(phase -> names.addAll(phase.validationMetrics(this)));
        return names;
    }

    /** Returns the evaluators' metrics, as EVALUATOR/METRIC. */
    public SortedSet<String> evaluatorMetrics() {
        SortedSet<String> names = new TreeSet<>();
        evaluators.forEach((name, evaluator) ->
                NamedSets.metrics(task, evaluator.metrics()).forEach(metric -> names.add(name + "/" + metric)));
        return names;
    }

    /** Returns the number of problems that an evaluator uses, capped at the size of its split. */
    public int problems(Evaluator evaluator) {
        return (int) Math.min(evaluator.problems(), task.size(evaluator.split(task)));
    }

    /**
     * Returns how evaluators handle reward failures. If all phases with rewards have the same setting, evaluators use
     * it; otherwise a failure stops the run.
     */
    public FailedReward failedRewards() {
        List<FailedReward> explicit = phases.stream()
                .flatMap(phase -> phase.failedReward().stream())
                .distinct()
                .toList();
        return explicit.size() == 1 ? explicit.get(0) : FailedReward.STOP;
    }

    /** Returns the name of the run's main model. Others, such as reward models, are trained before it. */
    private String trainedLast() {
        return lastPhase().model();
    }

    /** Returns the phase that ends the run. */
    public PhaseRecipe lastPhase() {
        return phases.get(phases.size() - 1);
    }

    /** Returns the names of the phases whose best checkpoint is the run's result, or is used by later phases. */
    public Set<String> phasesYieldingBest() {
        return phases.stream()
                .filter(phase -> phase.equals(lastPhase())
                        ? checkpoints.yieldsBestAfter(phase)
                        : checkpoints.handsOnBest(phase, this))
                .map(PhaseRecipe::name)
                .collect(Collectors.toSet());
    }

    /** Returns the named model, resolving a copy to its original; null if there is none. */
    public @Nullable ModelRecipe model(String key) {
        ModelRecipe model = models.get(key);
        return model instanceof ModelRecipe.Copy copy ? models.get(copy.model()) : model;
    }

    /** The model that the last phase trains. */
    public ModelRecipe trained() {
        String name = trainedLast();
        ModelRecipe model = model(name);
        if (model == null) {
            throw new IllegalStateException("Missing value: models." + name);
        }
        return model;
    }

    /** Returns a copy with another task, which also replaces the old one in the nodes that used it. */
    public Recipe withTask(Task other) {
        Map<String, NodeRecipe> changed = new TreeMap<>(nodes);
        changed.replaceAll((key, node) -> node.task().equals(task) ? node.withTask(other) : node);
        return withTaskAndNodes(other, changed);
    }

    /** Returns a copy with the phase's own task and rewards, if it has any. */
    public Recipe of(PhaseRecipe phase) {
        Recipe judged = phase.rewards().isEmpty() ? this : withRewards(phase.rewards());
        return phase.hasOwnTask() ? judged.withTask(phase.task()) : judged;
    }

    /** The same recipe with another task for a node. */
    public Recipe withNodeTask(String node, Task other) {
        Map<String, NodeRecipe> changed = new TreeMap<>(nodes);
        changed.computeIfPresent(node, (key, before) -> before.withTask(other));
        return withTaskAndNodes(task, changed);
    }

    private Recipe withTaskAndNodes(Task otherTask, Map<String, NodeRecipe> otherNodes) {
        return Records.with(Records.with(this, "task", otherTask), "nodes", otherNodes);
    }

    /**
     * Splits the recipe into consecutive parts. A part starts where the trained model changes, and at a phase whose
     * model is its own LLM judge, because judges load from a checkpoint. If there are several parts, those that train a
     * reward model have no evaluators, which need text generation.
     */
    public List<Recipe> parts() {
        return parts(step -> true);
    }

    /**
     * Like {@link #parts()}, but splits before a self-judging phase only at steps that have, or will get, a checkpoint.
     */
    public List<Recipe> parts(IntPredicate isSaved) {
        List<Recipe> parts = new ArrayList<>();
        int from = 0;
        long step = 0;
        for (int to = 1; to <= phases.size(); to++) {
            step += phases.get(to - 1).steps();
            if (to == phases.size()
                    || !phases.get(to).model().equals(phases.get(from).model())
                    || (phases.get(to).judgesItself(this) && isSaved.test(limitedSteps(step)))) {
                parts.add(withPhases(name, phases.subList(from, to)));
                from = to;
            }
        }
        return parts.size() == 1
                ? List.of(this)
                : parts.stream().map(Recipe::withApplicableEvaluators).toList();
    }

    private Recipe withApplicableEvaluators() {
        return phases.get(0).objective().trainsWriter() ? this : withRewardsAndEvaluators(rewards, Map.of());
    }

    /** Returns a copy with other rewards, without the evaluators that need a missing channel. */
    public Recipe withRewards(Map<String, Reward> others) {
        Map<String, Evaluator> enough = new TreeMap<>(evaluators);
        enough.values()
                .removeIf(evaluator -> !evaluator.objection(others.keySet()).isEmpty());
        requireChannels(others);
        return withRewardsAndEvaluators(others, enough);
    }

    private Recipe withRewardsAndEvaluators(Map<String, Reward> otherRewards, Map<String, Evaluator> fewer) {
        boolean isMeasured = evaluators.keySet().stream()
                .noneMatch(evaluator ->
                        !fewer.containsKey(evaluator) && checkpoints.best().startsWith(evaluator + "/"));
        Recipe changed = Records.with(Records.with(this, "rewards", otherRewards), "evaluators", fewer);
        return isMeasured ? changed : Records.with(changed, "checkpoints", checkpoints.withoutBest());
    }

    /**
     * Returns a copy with only the given phases and their node settings. Disables the exchange if none of them samples.
     */
    public Recipe withPhases(String otherName, List<PhaseRecipe> some) {
        Set<String> names = some.stream().map(PhaseRecipe::name).collect(Collectors.toSet());
        Map<String, NodeRecipe> fewer = new TreeMap<>(nodes);
        fewer.replaceAll((key, node) -> node.only(names));
        boolean samples = some.stream().anyMatch(phase -> phase.sampling().isPresent());
        ExchangeRecipe other = samples ? exchange : new ExchangeRecipe.None();
        Recipe part = new Recipe(
                otherName,
                seed,
                models,
                task,
                environment,
                episodes,
                rewards,
                evaluators,
                validation,
                engine,
                checkpoints,
                fewer,
                other,
                new ScheduledRecipe.None(),
                trackers,
                some.stream().anyMatch(new AuxiliaryGeneration(this)::usesRollouts)
                        ? rollouts
                        : new RolloutsRecipe.Local(),
                warnings,
                new TuningRecipe.None(),
                some);
        boolean losesBest =
                measured().contains(checkpoints.best()) && !part.measured().contains(checkpoints.best());
        return losesBest ? Records.with(part, "checkpoints", checkpoints.withoutBest()) : part;
    }

    /** Returns all nodes by name. A recipe without nodes has an implicit one, named after its model. */
    public SortedMap<String, NodeRecipe> allNodes() {
        return nodes.isEmpty() ? new TreeMap<>(Map.of(trainedLast(), single())) : new TreeMap<>(nodes);
    }

    /** Returns a node's model, or {@link #trained()} for an unknown node. */
    public ModelRecipe trained(String node) {
        NodeRecipe known = allNodes().get(node);
        ModelRecipe model = known == null ? null : model(known.model());
        return model == null ? trained() : model;
    }

    /** Returns the settings of a node, which must exist. */
    public NodeRecipe node(String node) {
        return Objects.requireNonNull(allNodes().get(node), node);
    }

    private NodeRecipe single() {
        Map<String, OptimizerRecipe> optimizers = new TreeMap<>();
        phases.forEach(phase -> optimizers.put(phase.name(), phase.optimizer()));
        return new NodeRecipe(trainedLast(), seed, task, rewards, optimizers, List.of(), List.of());
    }

    /** Returns a copy that replaces the seed and the model that the last phase trains. */
    public Recipe withSeedAndModel(long otherSeed, ModelRecipe model) {
        Map<String, ModelRecipe> others = new TreeMap<>(models);
        others.put(trainedLast(), model);
        return Records.with(Records.with(this, "seed", otherSeed), "models", others);
    }

    /** Returns whether a phase keeps a copy of the policy as its reference. */
    public boolean copiesPolicyAsReference() {
        return phases.stream().anyMatch(phase -> phase.reference().isRefreshedAt(1));
    }

    /** Returns false if the steps of a phase are still to be derived from its passes. */
    public boolean hasAllSteps() {
        return phases.stream().allMatch(phase -> phase.steps() != PhaseRecipe.BY_PASSES);
    }

    /** Number of steps of all phases together; requires {@link #hasAllSteps}. */
    public int totalSteps() {
        return limitedSteps(phases.stream().mapToLong(PhaseRecipe::steps).sum());
    }

    /**
     * Limits a number of steps to the largest step number. No run gets that far, so a greater length can only mean
     * "until it stops early".
     */
    public static int limitedSteps(long steps) {
        return (int) Math.min(steps, Integer.MAX_VALUE);
    }

    /**
     * Returns a copy with the inference server connection settings of {@code other}; see
     * {@link RolloutsRecipe#connectedLike}.
     */
    public Recipe connectedLike(Recipe other) {
        return Records.with(this, "rollouts", rollouts.connectedLike(other.rollouts));
    }

    /** Returns the largest token limit of a completion in any phase or evaluator; 0 if none samples. */
    public int longestCompletion() {
        return Stream.concat(
                        phases.stream().flatMap(phase -> phase.sampling().stream()),
                        evaluators.values().stream().map(Evaluator::sampling))
                .mapToInt(SamplingSettings::maxTokens)
                .max()
                .orElse(0);
    }
}
