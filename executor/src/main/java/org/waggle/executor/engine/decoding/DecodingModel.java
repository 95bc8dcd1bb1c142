package org.waggle.executor.engine.decoding;

import ai.djl.pytorch.engine.PtNDArray;
import ai.djl.pytorch.jni.IValue;
import java.util.Map;
import org.waggle.common.architecture.Weight.Role;
import org.waggle.common.data.Precision;
import org.waggle.common.recipe.DecodingPrecision;
import org.waggle.executor.engine.ComputeSettings;
import org.waggle.executor.engine.loaded.DecodingWeights;
import org.waggle.executor.engine.loaded.PolicyTensors;
import org.waggle.executor.engine.runtime.TorchArguments;
import org.waggle.executor.engine.runtime.TorchRuntime;

/**
 * The TorchScript model value that a policy's decoding sessions use. On a CPU it includes a second copy of the base
 * model's matrices, in the memory layout that is fastest for small batches.
 */
final class DecodingModel {

    private final GeneratingPolicy policy;
    private final DecodingWeights model = new DecodingWeights(false);

    DecodingModel(GeneratingPolicy policy) {
        this.policy = policy;
    }

    /** Returns the model, which stays in memory until every call of this method has a matching release. */
    IValue acquire() {
        return model.acquire(() -> policy.settings().gpu().isPresent() ? withoutCopies() : withCopies());
    }

    void release() {
        model.release();
    }

    /** Returns a model that uses the policy's weights directly, without decoding copies. The caller closes it. */
    IValue withoutCopies() {
        try (IValue none = copies(Map.of(), Map.of())) {
            return policy.decoding().model(none);
        }
    }

    private IValue withCopies() {
        PolicyTensors tensors = policy.tensors();
        DecodingWeights shared = tensors.decodingCopies(type());
        IValue copies = shared.acquire(() -> {
            Map<String, PtNDArray> plain = tensors.matrices(Role.LINEAR);
            plain.put("lm_head", tensors.lmHead());
            return copies(plain, tensors.matrices(Role.TRANSPOSED_LINEAR));
        });
        try {
            return policy.decoding().model(copies);
        } finally {
            // The model holds its own references.
            shared.release();
        }
    }

    /**
     * Returns the effective dtype of the decoding copy for this policy and machine. Copies are keyed by it, not by the
     * requested dtype, so that equal copies are shared.
     */
    private DecodingPrecision type() {
        ComputeSettings settings = policy.settings();
        DecodingPrecision requested = settings.decodingWeights();
        TorchRuntime runtime = TorchRuntime.instance();
        boolean halves = (policy.tensors().isForLora() ? requested.forLora() : requested) == DecodingPrecision.FLOAT16
                && runtime.packsFloat16()
                && runtime.computed(settings.precision(), settings.device()) == Precision.FLOAT32;
        return halves ? DecodingPrecision.FLOAT16 : DecodingPrecision.EXACT;
    }

    private IValue copies(Map<String, PtNDArray> plain, Map<String, PtNDArray> transposed) {
        try (TorchArguments arguments = new TorchArguments()) {
            arguments
                    .dictionary(plain)
                    .dictionary(transposed)
                    .dictionary(policy.tensors().extras())
                    .flag(type() == DecodingPrecision.FLOAT16);
            return policy.decodedValue("decoding_copies", arguments);
        }
    }
}
