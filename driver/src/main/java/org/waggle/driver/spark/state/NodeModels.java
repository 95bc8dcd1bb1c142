package org.waggle.driver.spark.state;

import java.io.Serializable;
import java.util.List;
import org.waggle.executor.model.policy.InitialWeights;
import org.waggle.executor.model.policy.ModelSpec;

/**
 * The models of all nodes without their weights, for broadcasting.
 *
 * @param specs in node order
 * @param bases the sources of the adapters' base weights, in node order
 */
public record NodeModels(List<ModelSpec> specs, List<InitialWeights> bases) implements Serializable {
    public NodeModels {
        specs = List.copyOf(specs);
        bases = List.copyOf(bases);
    }
}
