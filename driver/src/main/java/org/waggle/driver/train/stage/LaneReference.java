package org.waggle.driver.train.stage;

import java.io.Serializable;
import java.util.List;
import java.util.function.Function;
import org.apache.spark.broadcast.Broadcast;
import org.jspecify.annotations.Nullable;
import org.waggle.common.recipe.ReferenceRecipe;
import org.waggle.driver.spark.state.NodeModels;
import org.waggle.driver.spark.state.Policies;
import org.waggle.driver.spark.state.WeightShard;
import org.waggle.driver.train.context.RunContext;
import org.waggle.executor.model.policy.OpenPolicy;
import org.waggle.executor.rollout.inference.ReferenceModel;

/** Opens, inside a lane, the reference policy that an objective compares with. */
public interface LaneReference extends Serializable {
    /**
     * Calls {@code work} with a node's reference policy, or with null if there is none.
     *
     * @param weights the lane's shards of {@link Policies#withReferenceWeights}
     */
    <R> R use(int node, List<Iterable<WeightShard>> weights, Function<@Nullable OpenPolicy, R> work);

    /**
     * Returns access to the reference policy, which is stored in the training state, is the frozen base model of a LoRA
     * adapter, or is a model of its own.
     */
    static LaneReference of(RunContext context, Policies policies, ReferenceRecipe recipe) {
        return ReferenceModel.of(recipe, context.engine())
                .<LaneReference>map(model -> new Loaded(model, context.nodes()))
                .orElseGet(() -> new Gathered(
                        PolicyGather.ofReference(context, policies), recipe instanceof ReferenceRecipe.Base));
    }

    /** A reference policy that is gathered from weight shards, or is the adapter's base. Created by {@link #of}. */
    record Gathered(PolicyGather reference, boolean isBase) implements LaneReference {
        @Override
        public <R> R use(int node, List<Iterable<WeightShard>> weights, Function<@Nullable OpenPolicy, R> work) {
            if (weights.size() > 1) {
                return reference.use(node, weights.get(1), work);
            }
            return isBase ? reference.useBase(node, work) : work.apply(null);
        }
    }

    /** A model that executors load from its files. */
    record Loaded(ReferenceModel model, Broadcast<NodeModels> nodes) implements LaneReference {
        @Override
        public <R> R use(int node, List<Iterable<WeightShard>> weights, Function<@Nullable OpenPolicy, R> work) {
            return model.use(nodes.value().specs().get(node), work);
        }
    }

    /** The policy itself, for a reference that has not yet been copied from it. */
    record Itself(PolicyGather policy) implements LaneReference {
        @Override
        public <R> R use(int node, List<Iterable<WeightShard>> weights, Function<@Nullable OpenPolicy, R> work) {
            return policy.use(node, weights.get(0), work);
        }
    }
}
