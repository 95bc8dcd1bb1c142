package org.waggle.executor.model.policy;

import java.io.Serializable;
import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;
import org.waggle.common.recipe.Quantization;
import org.waggle.executor.engine.ParameterLayout.Parameter;

/**
 * The linear layers that a model holds in 4 bits.
 *
 * @param format a 4-bit format; NONE if there are no such layers
 * @param names the names of their weights
 */
public record QuantizedLayers(Quantization format, Set<String> names) implements Serializable {
    /** Those of an unquantized model. */
    public static final QuantizedLayers NONE = new QuantizedLayers(Quantization.NONE, Set.of());

    /** Copies the names. Without any, the format becomes NONE. */
    public QuantizedLayers {
        names = Collections.unmodifiableSet(new TreeSet<>(names));
        format = names.isEmpty() ? Quantization.NONE : format;
    }

    /** Returns whether a parameter is the weight of one of these layers. */
    public boolean contains(Parameter parameter) {
        return parameter.isLinear() && names.contains(parameter.name());
    }
}
