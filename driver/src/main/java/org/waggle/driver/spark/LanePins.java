package org.waggle.driver.spark;

import java.io.Serializable;
import java.util.List;
import java.util.Optional;
import org.apache.spark.api.java.JavaSparkContext;
import org.waggle.common.recipe.EngineRecipe;

/**
 * Sends rollout lanes and gradient lanes to the same executors, so that training finds the activations that generation
 * has kept (docs/internals/decisions/numerics.md). These are only preferences: elsewhere, a lane computes the same bits
 * again.
 *
 * @param executors locations in Spark's notation, which take the lanes in turn; empty to let lanes run anywhere
 */
public record LanePins(List<String> executors) implements Serializable {
    public static final LanePins NONE = new LanePins(List.of());

    /**
     * Returns whether the executors can share the lanes evenly. Groups go to either kind of lane in turn, so each group
     * then meets the same executor twice.
     */
    public static boolean suit(EngineRecipe engine, int nodes, int executors) {
        boolean isEven = engine.lanes() == engine.rolloutLanes()
                ? nodes * engine.lanes() % executors == 0
                : engine.lanes() % executors == 0 && engine.rolloutLanes() % executors == 0;
        return executors == 1 || (isEven && engine.lanesPerTask() == 1);
    }

    /** Returns the pins for the executors that a session has now. */
    public static LanePins on(JavaSparkContext spark, EngineRecipe engine, int nodes) {
        List<String> present = spark.isLocal() ? List.of() : EveryExecutor.locations(spark);
        return present.size() > 1 && suit(engine, nodes, present.size()) ? new LanePins(present) : NONE;
    }

    /** Returns where a lane prefers to run; lanes are counted over all nodes. */
    Optional<String> of(int lane) {
        return executors.isEmpty() ? Optional.empty() : Optional.of(executors.get(lane % executors.size()));
    }
}
