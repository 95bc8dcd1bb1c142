package org.waggle.executor.model.selftest;

import java.io.Serializable;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalInt;
import java.util.function.Function;
import java.util.function.Supplier;
import org.waggle.common.data.Precision;
import org.waggle.executor.engine.decoding.PagingCheck;
import org.waggle.executor.engine.runtime.CudaErrors;
import org.waggle.executor.engine.runtime.OutOfMemory;

/**
 * The outcome of decoding, a backward pass and an update on one device, compared with float32 on the CPU.
 *
 * @param summary one line: the largest errors, or the first failure
 * @param remedy what to do; empty if the test passed
 */
public record SelfTest(String summary, String remedy) implements Serializable {
    /**
     * Runs the test. An error of the device is an outcome, not an exception.
     *
     * @param gpu index of the GPU; empty tests the CPU's own KV cache, bfloat16 and native optimizer
     */
    public static SelfTest on(OptionalInt gpu, Precision precision) {
        SelfTest test = of(
                TinyModel.of(gpu),
                precision,
                model -> TinyStep.on(gpu, precision, model),
                () -> TinyConvolution.on(gpu, precision));
        boolean lacksPages = precision == Precision.BFLOAT16 && gpu.stream().anyMatch(PagingCheck::hasFailed);
        return test.passed() && lacksPages
                ? new SelfTest(
                        "wrong result of attention on scattered pages",
                        "runs use the plain KV cache instead, which holds fewer sequences; see docs/deploy/gpu.md#checking-a-gpu")
                : test;
    }

    static SelfTest of(
            List<TinyModel> models,
            Precision precision,
            Function<TinyModel, TinyStep> device,
            Supplier<TinyConvolution> convolution) {
        Map<String, Supplier<Map<Stage, Double>>> tests = new LinkedHashMap<>();
        models.forEach(
                model -> tests.put(model.name(), () -> device.apply(model).errors()));
        tests.put(TinyConvolution.NAME, () -> convolution.get().errors());
        Map<Stage, Double> largest = new EnumMap<>(Stage.class);
        for (Map.Entry<String, Supplier<Map<Stage, Double>>> test : tests.entrySet()) {
            String model = test.getKey();
            Map<Stage, Double> errors;
            try {
                errors = test.getValue().get();
            } catch (RuntimeException | LinkageError e) {
                return crashed(model, precision, CudaErrors.reason(e));
            }
            for (Map.Entry<Stage, Double> error : errors.entrySet()) {
                if (error.getValue().isNaN()
                        || error.getValue() > error.getKey().tolerance(precision)) {
                    return wrong(model, precision, error.getKey(), error.getValue());
                }
                largest.merge(error.getKey(), error.getValue(), Math::max);
            }
        }
        String summary = String.format(
                Locale.ROOT,
                "matches the CPU reference; errors: decode %.0e, backward pass %.0e, update %.0e",
                largest.get(Stage.DECODE),
                largest.get(Stage.BACKWARD),
                largest.get(Stage.UPDATE));
        return new SelfTest(summary, "");
    }

    /** Returns whether every result was within its tolerance. */
    public boolean passed() {
        return remedy.isEmpty();
    }

    private static SelfTest wrong(String model, Precision precision, Stage stage, double error) {
        String summary = String.format(
                Locale.ROOT,
                "wrong result in the %s of a tiny %s: error %.2g against the CPU reference, tolerance %s",
                stage.label(),
                model,
                error,
                stage.tolerance(precision));
        return new SelfTest(summary, generalRemedy(precision));
    }

    private static SelfTest crashed(String model, Precision precision, String reason) {
        String remedy = OutOfMemory.isReason(reason)
                ? "free the device's memory; nvidia-smi lists the processes on a GPU"
                : CudaErrors.remedy(reason).orElse(generalRemedy(precision));
        return new SelfTest("cannot run a tiny %s: %s".formatted(model, reason), remedy);
    }

    private static String generalRemedy(Precision precision) {
        return (precision == Precision.FLOAT32
                        ? "do not train on this device"
                        : "set engine.precision: float32 if that passes")
                + "; see docs/deploy/gpu.md#checking-a-gpu";
    }
}
