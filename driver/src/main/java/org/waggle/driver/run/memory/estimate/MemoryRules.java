package org.waggle.driver.run.memory.estimate;

import java.util.List;
import java.util.Optional;
import org.waggle.common.data.Precision;
import org.waggle.common.recipe.Offload;
import org.waggle.executor.model.policy.ModelSpec;

/** The parts of a {@link MemoryPlan} in which text and media models differ. */
sealed interface MemoryRules permits TextMemoryRules, MediaMemoryRules {
    static MemoryRules of(ModelSpec model) {
        return model.modality().select(TextMemoryRules::new, MediaMemoryRules::new);
    }

    /**
     * Returns the weight memory that each loaded version of the trained model needs for itself, excluding shared
     * weights.
     */
    WeightMemory.Version version(WeightMemory weights);

    /** Returns whether the CPU kernels multiply the model's weights, which are then never converted or copied. */
    boolean usesKernels(Device device, Precision precision);

    /**
     * Returns an upper bound on the bytes of frozen weight matrices that one lane has dequantized, converted or
     * uploaded at a time.
     */
    double expanded(WeightMemory weights);

    /** Returns the memory of sampling, given the tokens of the longest prompt with its completion. */
    List<MemoryPart> generation(MemoryPlan plan, int slots, int tokens);

    /** Returns the memory of a forward and backward pass on a CPU. */
    List<MemoryPart> cpuMicroBatch(MemoryPlan plan);

    /** Returns the largest generation batch size that plain sampling can use for the given number of completions. */
    long usableSlots(long completions);

    /** Returns an error message if a trained model does not support the given offload mode. */
    Optional<String> findError(Offload offload, ModelSpec model);
}
