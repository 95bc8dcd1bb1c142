package org.waggle.executor.engine.loaded;

import ai.djl.pytorch.engine.PtNDArray;
import java.util.Map;
import org.waggle.executor.engine.ParameterLayout;

/**
 * The loaded tensors of one parameter group from {@link ParameterLayout#groups}.
 *
 * @param weight the group's values in the compute dtype on the device; empty if they are held in {@code parts}
 * @param parts tensors that are converted on each use, such as 4-bit codes and scales, keyed by the suffixes in
 *     operands.py
 */
record LoadedWeight(PtNDArray weight, Map<String, PtNDArray> parts) {

    static LoadedWeight whole(PtNDArray weight) {
        return new LoadedWeight(weight, Map.of());
    }
}
