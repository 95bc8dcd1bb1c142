package org.waggle.driver.run.session;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.apache.spark.api.java.JavaSparkContext;
import org.slf4j.LoggerFactory;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.recipe.AdapterRecipe.Lora;
import org.waggle.common.recipe.Offload;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.recipe.RolloutsRecipe;
import org.waggle.common.storage.Storage;
import org.waggle.driver.spark.HadoopSettings;
import org.waggle.driver.spark.OnlyProcess;
import org.waggle.driver.spark.RunRdds;
import org.waggle.driver.spark.StageClock;
import org.waggle.driver.spark.Transfers;
import org.waggle.driver.spark.files.HubShipping;
import org.waggle.driver.spark.state.ArrayPool;
import org.waggle.driver.spark.state.LocalGradientTransfer;
import org.waggle.driver.spark.state.NodeModels;
import org.waggle.driver.spark.state.Replication;
import org.waggle.driver.spark.state.StateStorage;
import org.waggle.driver.train.context.RunCode;
import org.waggle.driver.train.context.RunContext;
import org.waggle.driver.train.context.StopSignal;
import org.waggle.driver.train.loop.Phases;
import org.waggle.driver.train.phase.PhaseTasks;
import org.waggle.driver.train.plan.ComponentStates;
import org.waggle.driver.train.rollout.Exchange;
import org.waggle.driver.train.stage.CheckpointStage;
import org.waggle.driver.train.stage.InitialStage;
import org.waggle.driver.train.stage.SampleStore;
import org.waggle.driver.train.stage.UpdateStage;
import org.waggle.executor.engine.ActivationReuse;
import org.waggle.executor.engine.loaded.SparePool;
import org.waggle.executor.model.Model;
import org.waggle.executor.model.policy.PolicyCache;
import org.waggle.executor.rollout.vllm.Fleet;
import org.waggle.executor.rollout.vllm.Publications;

/**
 * A recipe opened on a Spark session: its models and the stages that all commands share.
 *
 * @param context the context shared by all stages
 * @param models the models, in node order
 * @param storage Hadoop's file systems
 * @param update computes the next version of the training state
 * @param initial creates the initial state
 * @param checkpoint saves and loads the state
 * @param clock times the stages
 */
public record Session(
        RunContext context,
        List<Model> models,
        Storage storage,
        UpdateStage update,
        InitialStage initial,
        CheckpointStage checkpoint,
        StageClock clock)
        implements AutoCloseable {

    /**
     * Opens a session for a recipe whose nodes have the given models.
     *
     * @param stateStorage how the training state is stored
     * @param code is closed with the session
     */
    public static Session open(
            JavaSparkContext spark,
            Recipe recipe,
            List<Model> models,
            StopSignal stop,
            StateStorage stateStorage,
            RunCode code) {
        models.forEach(model -> HubShipping.ship(spark, model));
        NodeModels specs = new NodeModels(
                models.stream().map(Model::spec).toList(),
                models.stream().map(Model::base).toList());
        RunContext context = new RunContext(
                spark,
                recipe,
                UUID.randomUUID().toString(),
                Transfers.broadcast(spark, specs),
                stop,
                stateStorage,
                Replication.of(recipe.engine(), specs),
                code,
                Optional.empty(),
                Map.of());
        Storage storage = HadoopSettings.storage(spark);
        UpdateStage update = new UpdateStage(context);
        RunRdds.begin(spark, context.run());
        InitialStage initial = new InitialStage(context, update);
        return new Session(
                context,
                models,
                storage,
                update,
                initial,
                new CheckpointStage(context, update, initial, storage),
                StageClock.on(spark.sc()));
    }

    /**
     * Returns the object that starts each phase and supplies its batches.
     *
     * @param states the component state after the last finished step
     */
    public Phases phases(PhaseTasks tasks, SampleStore store, Exchange exchange, ComponentStates states) {
        return new Phases(context, tasks, initial, update, store, exchange, states);
    }

    /** Returns this session with what each phase keeps of its rollouts' activations, by name. */
    public Session reusing(Map<String, ActivationReuse> reuse) {
        return new Session(context.reusing(reuse), models, storage, update, initial, checkpoint, clock);
    }

    /** Returns this session with the recipe's inference servers, if any. They are closed with the returned session. */
    public Session withServers(RunFolder run) {
        return withServers(run, run.root().toString());
    }

    /**
     * Like {@link #withServers(RunFolder)}, for evaluation outside training, which needs the servers only if the base
     * of a LoRA policy is offloaded. The adapters of a run that is still training stay loaded on the servers.
     */
    public Session forEvaluation(RunFolder run) {
        boolean isOffloaded = context.engine().offload() == Offload.BASE
                && models.get(0).spec().adapter() instanceof Lora;
        return isOffloaded ? withServers(run, context.run()) : this;
    }

    private Session withServers(RunFolder run, String owner) {
        if (!(context.recipe().rollouts() instanceof RolloutsRecipe.Vllm vllm)) {
            return this;
        }
        Fleet fleet =
                new Fleet(vllm, context.engine(), models.get(0).spec(), new Publications(vllm, storage, run, owner));
        return new Session(context.with(fleet), models, storage, update, initial, checkpoint, clock);
    }

    @Override
    public void close() {
        clock.close();
        RunRdds.release(context.spark(), context.run());
        free(context.run(), context.storageStrategy());
        freeOnLoneExecutor();
        context.code().close();
        context.nodes().destroy();
        context.servers().ifPresent(Fleet::close);
    }

    private static void free(String run, StateStorage state) {
        PolicyCache.shared().forget(run);
        SparePool.freeAll();
        ArrayPool.clear();
        LocalGradientTransfer.finishAll();
        state.free();
    }

    /** Unlike other executors, it may hold gradients and state that Spark knows nothing of. */
    private void freeOnLoneExecutor() {
        String run = context.run();
        StateStorage state = context.storageStrategy();
        try {
            if (OnlyProcess.isExecutor(context.spark().getConf())) {
                OnlyProcess.run(context.spark(), context.taskResources(), () -> free(run, state));
            }
        } catch (Exception e) {
            // Includes SparkException. The run's own result or failure matters more.
            LoggerFactory.getLogger(Session.class)
                    .warn("Cannot free the run's memory on its executor: {}", e.toString());
        }
    }
}
