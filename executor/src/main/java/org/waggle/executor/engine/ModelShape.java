package org.waggle.executor.engine;

import java.io.Serializable;
import java.util.List;
import org.waggle.common.data.Precision;
import org.waggle.executor.engine.runtime.CpuArithmetic;

/**
 * A model's architecture and sizes, without weights. Sent to executors, and used to plan a run before libtorch is
 * loaded. Implementations are immutable and compared by value.
 */
public interface ModelShape extends Serializable {

    /** Returns the layout of the flat weight vector, which is the same in every process. */
    ParameterLayout layout();

    /**
     * Returns the module names that PEFT uses for the output layers. The parameter layout omits these layers if their
     * weights are tied.
     */
    default List<String> headModules() {
        return List.of();
    }

    /** Estimates the memory of a forward and backward pass on a CPU. */
    ActivationMemory activationMemory(Precision precision, CpuArithmetic cpu);

    /** Bounds the memory of training and sampling on a GPU. */
    GpuMemory gpuMemory(Precision precision);

    /**
     * Returns how padding tokens count against a micro-batch's token limit on a GPU, so that memory use stays within
     * the {@link #gpuMemory} estimate.
     */
    default RowPadding gpuPadding() {
        return RowPadding.INDEX_ONLY;
    }

    /** Estimates the memory of sampling. */
    DecodingMemory decodingMemory(Precision precision);

    /**
     * Loads the weights.
     *
     * @param source provides each of the {@link ParameterLayout#size()} values once
     * @throws org.waggle.common.failure.RunException if the source provides more or fewer values, or libtorch cannot be
     *     loaded or runs out of memory
     */
    Policy open(ComputeSettings settings, WeightSource source);

    /**
     * Opens the model with frozen weights. Text models with equal sources share one copy per device.
     *
     * @param forLora whether to round as the policies of {@link Policy#adapted} do, so that a new adapter has a KL
     *     divergence of exactly 0 from the frozen model
     */
    default Policy openFrozen(ComputeSettings settings, FrozenSource source, boolean forLora) {
        return open(settings, source.values(0, layout().size(), settings.precision()));
    }

    /**
     * Returns this shape as a text model's, for a feature that needs a vocabulary, such as an LLM judge or an episode.
     *
     * @throws org.waggle.common.failure.RunException if the model has no vocabulary
     */
    TextShape asText();
}
