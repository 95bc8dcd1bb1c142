package org.waggle.executor.rollout.vllm;

import java.io.Serializable;
import java.util.Optional;
import java.util.Set;
import org.waggle.common.data.Precision;
import org.waggle.common.recipe.Offload;
import org.waggle.common.recipe.Quantization;
import org.waggle.executor.engine.Activations;
import org.waggle.executor.engine.ComputeSettings;
import org.waggle.executor.engine.ParameterLayout.Parameter;
import org.waggle.executor.model.Model;
import org.waggle.executor.model.QuantizedModels;
import org.waggle.executor.model.policy.InitialWeights;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.model.policy.OpenPolicy;

/**
 * Tests whether a server's base model is quantized, by scoring one sequence without an adapter. Quantization can move a
 * large model's log-probabilities by less than any tolerance that allows for rounding, so the test is whether the
 * server is closer to the quantized or to the original weights.
 *
 * @param quantized log-probabilities under the trainer's quantized base model
 * @param original log-probabilities under the unquantized weights in the model's files
 */
public record QuantizationProbe(VersionProbe quantized, VersionProbe original) implements Serializable {
    /**
     * How many times closer to the original weights a server must be to count as unquantized, so that rounding alone
     * cannot decide.
     */
    private static final double MARGIN = 2;

    /**
     * Scores a prompt under a quantized base's original weights, which are mapped and used one layer at a time.
     *
     * @return nothing if the files are themselves quantized, or would have to be read into memory
     */
    public static Optional<VersionProbe> ofOriginal(
            ModelSpec spec, InitialWeights base, ComputeSettings settings, int[] prompt) {
        Model original = QuantizedModels.of(new Model(spec, base, base), Quantization.NONE);
        Set<Long> mapped = original.base().regions().keySet();
        if (!spec.shape().layout().parameters().stream()
                .filter(spec::isQuantized)
                .map(Parameter::offset)
                .allMatch(mapped::contains)) {
            return Optional.empty();
        }
        // In float32, files of any type stay mapped.
        ComputeSettings streamed = new ComputeSettings(
                settings.gpus(),
                settings.threads(),
                settings.threads(),
                settings.headChunkTokens(),
                Activations.RECOMPUTED,
                Precision.FLOAT32,
                Offload.BASE,
                true);
        try (OpenPolicy open = OpenPolicy.frozen(original.spec(), streamed, original.base())) {
            return Optional.of(VersionProbe.of(open.policy(), prompt));
        }
    }

    /** Returns whether a server's log-probabilities are clearly closer to the original's. */
    boolean isOriginal(float[] served) {
        return MARGIN * original.distance(served) < quantized.distance(served);
    }
}
