package org.waggle.executor.engine;

import java.util.Map;
import java.util.Optional;
import org.waggle.common.data.Precision;
import org.waggle.common.weights.FileRegion;
import org.waggle.executor.engine.ParameterLayout.Parameter;

/** The weights of a model that is not trained, in each form that the engine can hold them in. */
public interface FrozenSource {

    /** Returns a value that is equal only for sources of the same weights, which then share their memory. */
    Object identity();

    /** Returns a range of the flat vector, whose offsets start at 0. */
    WeightSource values(long from, long size, Precision precision);

    /** Returns a parameter in NF4, if the model holds it so. */
    Optional<Nf4Matrix> quantized(Parameter parameter);

    /** Returns the parameters that can be memory-mapped, by their offsets in the flat vector. */
    Map<Long, FileRegion> regions();
}
