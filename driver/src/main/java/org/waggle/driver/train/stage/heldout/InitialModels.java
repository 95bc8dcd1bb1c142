package org.waggle.driver.train.stage.heldout;

import java.util.List;
import java.util.function.Function;
import org.apache.spark.broadcast.Broadcast;
import org.jspecify.annotations.Nullable;
import org.waggle.common.data.Group;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.EngineRecipe;
import org.waggle.driver.spark.TaskGpus;
import org.waggle.driver.spark.Transfers;
import org.waggle.driver.spark.files.HubShipping;
import org.waggle.driver.spark.state.WeightShard;
import org.waggle.driver.train.context.RunContext;
import org.waggle.driver.train.stage.LaneReference;
import org.waggle.driver.train.stage.RolloutStage;
import org.waggle.executor.engine.ComputeSettings;
import org.waggle.executor.learn.gradient.InitialLogProbs;
import org.waggle.executor.model.Model;
import org.waggle.executor.model.policy.OpenPolicy;
import org.waggle.executor.model.policy.PolicyCache;
import org.waggle.executor.model.policy.PolicyKey;
import org.waggle.executor.model.policy.TokenizerCache;

/**
 * Scores evaluation samples under each node's initial model. Executors load that model from its source, so it is not
 * part of the training state, and a resumed run gets the same scores.
 *
 * @param models the initial models, [nodes]
 * @param run unique for each start of a driver
 * @param engine precision, threads and micro-batch size
 */
record InitialModels(Broadcast<List<Model>> models, String run, EngineRecipe engine)
        implements RolloutStage.Notes, LaneReference {
    /**
     * Sends the models' descriptions to the executors.
     *
     * @throws RunException if a node's policy and its initial model have different vocabularies
     */
    static InitialModels of(RunContext context, List<Model> models) {
        for (int node = 0; node < models.size(); node++) {
            if (!TokenizerCache.haveSameVocabulary(
                    models.get(node).spec(), context.specs().get(node))) {
                throw RunException.input(
                        "Cannot compare the model with the recipe's initial model: their vocabularies differ (set the"
                                + " recipe's model to the one that it was trained from)");
            }
            HubShipping.ship(context.spark(), models.get(node));
        }
        return new InitialModels(
                Transfers.broadcast(context.spark(), List.copyOf(models)), context.run(), context.engine());
    }

    @Override
    public List<Group> of(OpenPolicy policy, List<Group> groups) {
        return use(
                groups.get(0).id().node(),
                model -> new InitialLogProbs(model.readingTokensOf(policy.spec()), engine.microBatchTokens())
                        .addedTo(groups));
    }

    @Override
    public <R> R use(int node, List<Iterable<WeightShard>> weights, Function<@Nullable OpenPolicy, R> work) {
        return use(node, work);
    }

    private <R> R use(int node, Function<? super OpenPolicy, R> work) {
        return PolicyCache.shared()
                .use(
                        new PolicyKey(run, "initial", node, 0, true, TaskGpus.ofLane()),
                        () -> models.value().get(node).open(ComputeSettings.of(engine, TaskGpus.ofLane())),
                        work::apply);
    }
}
