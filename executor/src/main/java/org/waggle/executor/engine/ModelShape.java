package org.waggle.executor.engine;

import java.util.Optional;
import org.waggle.common.architecture.ModelDefinition;
import org.waggle.common.data.Precision;

/**
 * A model's architecture and sizes, without weights. Sent to executors, and used to plan a run before libtorch is
 * loaded. Implementations are immutable and compared by value.
 */
public interface ModelShape extends ModelDefinition {
    /** Returns the number of token ids. */
    int vocabulary();

    /** Returns the width of the hidden states that the heads read. */
    int hidden();

    /** Returns the context length in tokens. */
    int maxPositions();

    /** Returns whether the model can generate; a classifier cannot. */
    boolean hasLmHead();

    /** Returns whether the LM head shares the weights of the embeddings. */
    boolean tiedEmbeddings();

    /** Returns the name of the embeddings if they serve as the LM head. */
    default Optional<String> tiedHead() {
        return hasLmHead() && tiedEmbeddings() ? Optional.of(ParameterLayout.EMBEDDINGS) : Optional.empty();
    }

    /** Returns whether attention is bidirectional. Such a model classifies whole sequences, and shares no prompts. */
    default boolean isEncoder() {
        return false;
    }

    /** Returns the number of outputs of the value or classification head; 0 without one. */
    int values();

    /** Returns this model with a value head of so many outputs, keeping any LM head. */
    ModelShape withValues(int outputs);

    /** Returns this model with a bias in its value head. */
    ModelShape withValueBias();

    /** Returns this model with a classification head in place of its LM head. */
    ModelShape asClassifier(int outputs);

    /** Returns a small language model with the same kernels and width, for {@link BatchInvarianceCheck}. */
    ModelShape probe();

    /** Returns the layout of the flat weight vector, which is the same in every process. */
    ParameterLayout layout();

    /** Estimates the memory of a forward and backward pass on a CPU. */
    ActivationMemory activationMemory(Precision precision);

    /** Bounds the memory of training and sampling on a GPU. */
    GpuMemory gpuMemory(Precision precision);

    /** Returns how padding counts in a micro-batch on a GPU, so that {@link #gpuMemory} holds. */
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
     * Opens the model with weights that are not trained. Text models of equal sources share one copy per device.
     *
     * @param forLora whether to round as the policies of {@link Policy#adapted} do, so that a new adapter has a KL
     *     divergence of exactly 0 from it
     */
    default Policy openFrozen(ComputeSettings settings, FrozenSource source, boolean forLora) {
        return open(settings, source.values(0, layout().size(), settings.precision()));
    }
}
