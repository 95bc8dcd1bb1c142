package org.waggle.flow.network;

import java.io.Serializable;
import java.util.function.Function;
import org.waggle.common.data.Precision;
import org.waggle.executor.engine.ComputeSettings;
import org.waggle.executor.engine.loaded.ModuleDefinition;
import org.waggle.executor.engine.loaded.TorchModule;
import org.waggle.executor.model.policy.InitialWeights;
import org.waggle.executor.model.policy.PolicyCache;
import org.waggle.executor.model.policy.WeightPieces;

/**
 * One network of a model, with the source of its weights.
 *
 * @param id identifies the weights
 */
public record Part(ModuleDefinition module, InitialWeights weights, String id) implements Serializable {
    /** Returns the size of its weights once loaded. */
    public long bytes() {
        return module.layout().size() * Float.BYTES;
    }

    /** Loads the network in float32; the caller closes the result. */
    public TorchModule open(ComputeSettings settings) {
        ComputeSettings exact = settings.with(settings.decodingThreads(), Precision.FLOAT32);
        return TorchModule.open(
                module, exact, new WeightPieces(weights, module.layout().size(), Precision.FLOAT32));
    }

    /**
     * Applies a function to this JVM's cached copy of the network, which is loaded on first use and closed with the
     * run's policies.
     */
    public <R> R use(ComputeSettings settings, Function<TorchModule, R> work) {
        try (PolicyCache.Held<TorchModule> held =
                PolicyCache.shared().holdFrozen(id + settings, TorchModule.class, () -> open(settings))) {
            return work.apply(held.model());
        }
    }
}
