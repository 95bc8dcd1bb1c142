package org.waggle.driver.train.context;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.apache.spark.api.java.JavaRDD;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.broadcast.Broadcast;
import org.apache.spark.storage.StorageLevel;
import org.waggle.common.data.Precision;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.data.Seed;
import org.waggle.common.recipe.EngineRecipe;
import org.waggle.common.recipe.EnvironmentRecipe;
import org.waggle.common.recipe.NodeRecipe;
import org.waggle.common.recipe.PhaseRecipe;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.recipe.StateReplicas;
import org.waggle.common.spi.Component;
import org.waggle.common.spi.Environment;
import org.waggle.common.spi.Sampler;
import org.waggle.common.spi.Task;
import org.waggle.driver.spark.GatherRdd;
import org.waggle.driver.spark.HadoopSettings;
import org.waggle.driver.spark.LanePins;
import org.waggle.driver.spark.OnlyProcess;
import org.waggle.driver.spark.TaskResources;
import org.waggle.driver.spark.state.NodeModels;
import org.waggle.driver.spark.state.Replication;
import org.waggle.driver.spark.state.ShardLayout;
import org.waggle.driver.spark.state.StateStorage;
import org.waggle.driver.spark.state.StateVersion;
import org.waggle.executor.call.guard.Guarded;
import org.waggle.executor.engine.ActivationReuse;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.rollout.GroupSampler;
import org.waggle.executor.rollout.RolloutWorker;
import org.waggle.executor.rollout.SingleTurns;
import org.waggle.executor.rollout.episode.Episodes;
import org.waggle.executor.rollout.inference.EpisodeRunner;
import org.waggle.executor.rollout.inference.ReferenceModel;
import org.waggle.executor.rollout.vllm.Fleet;

/**
 * The context shared by all stages of a run.
 *
 * @param recipe the resolved recipe
 * @param run unique for each start of a driver
 * @param nodes the models, in node order
 * @param stop signals a request to stop
 * @param storageStrategy how the training state is stored between updates
 * @param replication how many replicas that state has on a cluster
 * @param code the Python code of the rewards
 * @param servers the inference servers that RL phases sample from, if any
 * @param reuse what each phase keeps of its rollouts' activations, by name; a phase that keeps none is absent
 */
public record RunContext(
        JavaSparkContext spark,
        Recipe recipe,
        String run,
        Broadcast<NodeModels> nodes,
        StopSignal stop,
        StateStorage storageStrategy,
        Replication replication,
        RunCode code,
        Optional<Fleet> servers,
        Map<String, ActivationReuse> reuse) {
    /** Creates a context for work that calls no TRL reward function. */
    public RunContext(
            JavaSparkContext spark,
            Recipe recipe,
            String run,
            Broadcast<NodeModels> nodes,
            StopSignal stop,
            StateStorage storageStrategy) {
        this(
                spark,
                recipe,
                run,
                nodes,
                stop,
                storageStrategy,
                Replication.of(recipe.engine(), nodes.value()),
                new RunCode(spark, recipe, Map.of()),
                Optional.empty(),
                Map.of());
    }

    /** Returns this context with another recipe for the same models, such as a phase's own. */
    public RunContext with(Recipe other) {
        return new RunContext(spark, other, run, nodes, stop, storageStrategy, replication, code, servers, reuse);
    }

    /** Returns this context with inference servers. */
    public RunContext with(Fleet fleet) {
        return new RunContext(
                spark, recipe, run, nodes, stop, storageStrategy, replication, code, Optional.of(fleet), reuse);
    }

    /** Returns this context with the activations that its phases keep. */
    public RunContext reusing(Map<String, ActivationReuse> byPhase) {
        return new RunContext(spark, recipe, run, nodes, stop, storageStrategy, replication, code, servers, byPhase);
    }

    /** Returns this context with another task, such as a phase's own. */
    public RunContext with(Task task) {
        return with(recipe.withTask(task));
    }

    /** Returns the recipe's engine settings. */
    public EngineRecipe engine() {
        return recipe.engine();
    }

    /** Returns the partition numbering of all nodes' gradient lanes and shards. */
    public GatherRdd.Lanes lanes() {
        return new GatherRdd.Lanes(specs().size(), engine().lanes(), engine().shards());
    }

    /** Returns the partition numbering of all nodes' rollout lanes and shards. */
    public GatherRdd.Lanes rolloutLanes() {
        return new GatherRdd.Lanes(specs().size(), engine().rolloutLanes(), engine().shards());
    }

    /** Returns where the lanes of a phase prefer to run. */
    public LanePins pins(PhaseRecipe phase) {
        return reuse.containsKey(phase.name()) ? LanePins.on(spark, engine(), specs().size()) : LanePins.NONE;
    }

    /** Returns which executors run which stages. */
    public Placement placement() {
        return Placement.on(spark.getConf(), recipe);
    }

    /** Returns what the tasks of training reserve on executors. */
    public TaskResources taskResources() {
        return TaskResources.on(spark.getConf(), engine().placement());
    }

    /** Returns the GPUs among which a gradient lane divides its models. */
    public int span() {
        return taskResources().span(engine());
    }

    /** Returns a view of {@code work} whose tasks open their models as gradient lanes do. */
    public <T> JavaRDD<T> inLanes(JavaRDD<T> work) {
        return taskResources().spanning(work, span());
    }

    /** Returns the version of the training state after so many updates. */
    public StateVersion version(long updates) {
        return storageStrategy.passesByReference() ? StateVersion.NONE : new StateVersion(run, updates);
    }

    /** Returns the total number of weight shards, summed over all swarm nodes. */
    public int shards() {
        return specs().size() * engine().shards();
    }

    /** Returns the shard boundaries of all nodes' models. */
    public ShardLayout shardLayout() {
        return ShardLayout.of(specs(), engine().shards());
    }

    /** Returns each swarm node's model description, in node order. */
    public List<ModelSpec> specs() {
        return nodes.value().specs();
    }

    /** Returns the precision in which each node's weights are transferred, [nodes]. */
    public List<Precision> precisions() {
        return specs().stream()
                .map(spec -> spec.precision(engine().precision()))
                .toList();
    }

    /** Seed of the run. */
    public Seed seed() {
        return new Seed(recipe.seed());
    }

    /** Returns each swarm node's settings, in node order. */
    public List<NodeRecipe> nodeRecipes() {
        return List.copyOf(recipe.allNodes().values());
    }

    /** Returns the evaluation task, which all nodes share. */
    public Guarded<Task> task() {
        return Guarded.of(recipe.task(), engine().componentTimeoutSeconds());
    }

    /** Returns a node's training task. */
    public Guarded<Task> task(int node) {
        return Guarded.of(nodeRecipes().get(node).task(), engine().componentTimeoutSeconds());
    }

    /** Returns the recipe's environment, ready to run on executors; empty in single-turn training. */
    public Optional<Guarded<Environment>> environment() {
        return recipe.hasEnvironment()
                ? Optional.of(EpisodeRunner.of(EnvironmentRecipe.of(recipe), code.environment(recipe))
                        .environment())
                : Optional.empty();
    }

    /** Returns a group sampler with this sampler's settings. It runs episodes if there is an environment. */
    public GroupSampler sampler(Guarded<Sampler> sampler) {
        return sampler(sampler, UnaryOperator.identity());
    }

    /** As {@link #sampler(Guarded)}, with a wrapper around the environment. */
    public GroupSampler sampler(Guarded<Sampler> sampler, UnaryOperator<Environment> wrapper) {
        SamplingSettings settings = sampler.component().settings();
        return environment()
                .map(environment -> environment.with(wrapper.apply(environment.component())))
                .<GroupSampler>map(
                        environment -> new Episodes(environment, recipe.episodes(), settings, engine().slots()))
                .orElseGet(() -> new SingleTurns(sampler));
    }

    /** Returns the seed of a node's training problems. */
    public Seed seed(int node) {
        return new Seed(nodeRecipes().get(node).seed());
    }

    /** Names of the nodes, in their order. */
    public List<String> names() {
        return List.copyOf(recipe.allNodes().keySet());
    }

    /** Maps each node index to a value, [nodes]. */
    public <T> List<T> each(IntFunction<T> of) {
        return IntStream.range(0, specs().size()).mapToObj(of).toList();
    }

    /**
     * Wraps a phase's component with a timeout and error attribution.
     *
     * @param axis the extension point's name for messages, such as {@code composer}
     */
    public <C extends Component> Guarded<C> guarded(String axis, C component, PhaseRecipe phase) {
        return Guarded.of(axis, component, phase.name(), engine().componentTimeoutSeconds());
    }

    /**
     * Returns the number of leading ids that a phase may sample. A student is compared with its teacher over the rows
     * that both have, so it samples from those. Reads the teacher's small files.
     */
    public int sampledVocabulary(PhaseRecipe phase) {
        return ReferenceModel.of(phase.reference(), engine())
                .filter(teacher -> phase.divergence().isPresent())
                .map(teacher -> teacher.read(HadoopSettings.storage(spark))
                        .spec()
                        .text()
                        .vocabulary())
                .orElse(RolloutWorker.ALL_TOKENS);
    }

    /** Returns the storage level for the next version of the optimizer state. */
    public StorageLevel stateStorage() {
        return replication.replicas() == 1 ? StorageLevel.MEMORY_AND_DISK() : storage();
    }

    /**
     * Returns the storage level for a reference policy. A reference is rarely copied, so {@code state-replicas: auto}
     * always replicates it.
     */
    public StorageLevel referenceStorage() {
        return StateReplicas.max(engine().stateReplicas()) == 1 ? StorageLevel.MEMORY_AND_DISK() : storage();
    }

    /** Returns a storage level with two replicas on a cluster, or one if a single process runs all tasks. */
    public StorageLevel storage() {
        return spark.isLocal() || OnlyProcess.isExecutor(spark.getConf())
                ? StorageLevel.MEMORY_AND_DISK()
                : StorageLevel.MEMORY_AND_DISK_2();
    }

    /**
     * Names the following jobs in Spark's UI, as in {@code step 12 · rollout}. Checks the stop signal first, so that no
     * new work starts after a stop request.
     */
    public void describe(String what) {
        stop.check();
        spark.sc().setJobDescription(what);
        spark.sc().setCallSite(what);
    }
}
