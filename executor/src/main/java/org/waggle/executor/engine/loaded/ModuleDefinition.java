package org.waggle.executor.engine.loaded;

import java.io.Serializable;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.waggle.common.architecture.Script;
import org.waggle.common.architecture.Weight;
import org.waggle.executor.engine.ParameterLayout;

/**
 * A neural network that is one function of tensors, without its weights' values.
 *
 * @param script defines {@code forward(inputs: List[Tensor], net: Net) -> Tensor} with the functions of tape.py
 * @param weights in the order of the flat vector
 * @param settings the script's {@code net.settings}, at least one
 */
public record ModuleDefinition(Script script, List<Weight> weights, Map<String, List<Double>> settings)
        implements Serializable {
    public ModuleDefinition {
        weights = List.copyOf(weights);
        settings = new TreeMap<>(settings);
    }

    /** Returns the layout of the flat weight vector. */
    public ParameterLayout layout() {
        ParameterLayout.Builder layout = new ParameterLayout.Builder();
        weights.forEach(layout::fused);
        return layout.build();
    }
}
