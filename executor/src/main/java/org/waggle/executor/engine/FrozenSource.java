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

    /** Returns a source for a range of the flat vector. The source's offsets are relative to {@code from}. */
    WeightSource values(long from, long size, Precision precision);

    /** Returns a parameter as a 4-bit matrix, or empty if the model does not quantize it. */
    Optional<FourBitMatrix> quantized(Parameter parameter);

    /** Returns the parameters that can be memory-mapped, by their offsets in the flat vector. */
    Map<Long, FileRegion> regions();
}
