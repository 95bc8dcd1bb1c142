package org.waggle.executor.engine.loaded;

import ai.djl.pytorch.engine.PtNDArray;
import org.waggle.executor.engine.runtime.TorchArguments;
import org.waggle.executor.engine.runtime.TorchScript;

/** libtorch loads its CUDA linear algebra, which delta.py uses, on first use. That fails if two threads do it. */
final class LinearAlgebra {
    private static boolean isLoaded;

    private LinearAlgebra() {}

    /** Loads it once for the process, given api.py and any tensor on one GPU. */
    static synchronized void load(TorchScript engine, PtNDArray onGpu) {
        if (!isLoaded) {
            try (TorchArguments arguments = new TorchArguments()) {
                engine.runAlone("first_solution", arguments.tensor(onGpu));
            }
            isLoaded = true;
        }
    }
}
