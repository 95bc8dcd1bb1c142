package org.waggle.driver.spark.state;

import java.util.Locale;
import org.waggle.common.recipe.EngineRecipe;
import org.waggle.common.recipe.StateReplicas;
import org.waggle.executor.model.policy.ModelSpec;

/**
 * The number of replicas that the next version of the optimizer state gets. With {@code auto}, it is two until
 * {@link #choose} is called, so work that cannot roll back to a checkpoint is always replicated.
 */
public final class Replication {
    /** The time between updates that is assumed until a step has been measured. */
    public static final double ASSUMED_UPDATE_SECONDS = 10;

    /** Size of one parameter's optimizer state: a float32 master weight and two moments. */
    private static final int BYTES_PER_PARAMETER = 12;

    /** Throughput of Spark's block replication, at the low end of that in docs/results/clusters.md. */
    private static final double BYTES_PER_CORE_SECOND = 0.3e9;

    // Shares of a step. They differ so that noisy step times do not flip the choice.
    private static final double ADD_BELOW = 0.03;
    private static final double DROP_ABOVE = 0.05;

    private final boolean isAuto;
    private final double bytes;
    private final int shards;
    private int replicas;
    private String reason = "engine.state-replicas";

    /**
     * Starts with the most replicas that the setting allows.
     *
     * @param setting the value of {@code engine.state-replicas}
     * @param parameters trained parameters of all nodes
     * @param shards shards of all nodes
     */
    public Replication(String setting, long parameters, int shards) {
        this.isAuto = setting.equals(StateReplicas.AUTO);
        this.bytes = (double) parameters * BYTES_PER_PARAMETER;
        this.shards = shards;
        this.replicas = StateReplicas.max(setting);
    }

    /** Creates the replication policy for the optimizer state of the given models. */
    public static Replication of(EngineRecipe engine, NodeModels nodes) {
        long parameters =
                nodes.specs().stream().mapToLong(ModelSpec::parameters).sum();
        return new Replication(engine.stateReplicas(), parameters, nodes.specs().size() * engine.shards());
    }

    /** Returns the number of replicas, 1 or 2. */
    public int replicas() {
        return replicas;
    }

    /** Returns the reason for {@link #replicas()}, for the log. */
    public String reason() {
        return reason;
    }

    /**
     * Chooses the number of replicas if {@code engine.state-replicas} is {@code auto}. A second replica is kept only if
     * copying the state is cheap relative to an update.
     *
     * @param updateSeconds step time per update, including sampling; infinite if steps make no updates
     * @param cores total number of cores of all executors
     */
    public void choose(double updateSeconds, int cores) {
        if (isAuto) {
            double copySeconds = bytes / BYTES_PER_CORE_SECOND / Math.min(shards, cores);
            replicas = copySeconds / updateSeconds <= (replicas == 2 ? DROP_ABOVE : ADD_BELOW) ? 2 : 1;
            String cost = replicas == 2 ? "the second costs only" : "a second would cost";
            reason =
                    String.format(Locale.ROOT, "auto: %s about %.0f ms per update", cost, Math.ceil(1e3 * copySeconds));
        }
    }

    /**
     * Forces two replicas regardless of cost until the next {@link #choose}, if {@code engine.state-replicas} is
     * {@code auto}.
     */
    public void requireTwo(String why) {
        if (isAuto) {
            replicas = 2;
            reason = "auto: " + why;
        }
    }
}
