package org.waggle.executor.engine.loaded;

import ai.djl.pytorch.engine.PtNDArray;
import java.util.Map;
import org.waggle.executor.engine.ParameterLayout;

/**
 * The tensors of one of {@link ParameterLayout#groups}.
 *
 * @param weight its values in the compute type on the device; empty if it has parts
 * @param parts the tensors of its parts, by the suffixes in operands.py
 */
record LoadedWeight(PtNDArray weight, Map<String, PtNDArray> parts) {

    static LoadedWeight whole(PtNDArray weight) {
        return new LoadedWeight(weight, Map.of());
    }
}
