package org.waggle.executor.model.selftest;

import java.util.EnumMap;
import java.util.Map;
import java.util.OptionalInt;
import org.waggle.common.data.Precision;
import org.waggle.executor.engine.ComputeSettings;
import org.waggle.executor.engine.GradientAccumulator;
import org.waggle.executor.model.policy.OpenPolicy;

/** The results of one training step of a tiny model on a device. */
record TinyStep(TinyModel model, Decoded decoded, Backpropagated backpropagated, Updated updated) {
    private static final int HEAD_CHUNK_TOKENS = 32;

    static TinyStep on(OptionalInt gpu, Precision precision, TinyModel model) {
        ComputeSettings settings = new ComputeSettings(gpu, 1, 1, HEAD_CHUNK_TOKENS, model.activations(), precision);
        // An offloaded base never decodes.
        try (OpenPolicy resident = model.open(settings);
                OpenPolicy policy = model.open(settings.with(model.offload()));
                GradientAccumulator sum = policy.policy().accumulator()) {
            Decoded decoded = Decoded.by(model, resident);
            Backpropagated backpropagated = Backpropagated.by(model, sum);
            Updated updated =
                    Updated.on(gpu, model, sum.onDevice(0, model.spec().parameters()));
            return new TinyStep(model, decoded, backpropagated, updated);
        }
    }

    /** Returns the errors against float32 on the CPU, in the order of the stages. */
    Map<Stage, Double> errors() {
        try (OpenPolicy reference = model.openPlain(ComputeSettings.cpu(1, HEAD_CHUNK_TOKENS))) {
            Map<Stage, Double> errors = new EnumMap<>(decoded.errors(reference.policy()));
            errors.putAll(backpropagated.errors(model, reference.policy()));
            errors.put(Stage.UPDATE, updated.error(model, backpropagated.gradient()));
            return errors;
        }
    }
}
