package org.waggle.executor.model.selftest;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.waggle.common.data.Precision;
import org.waggle.executor.engine.runtime.CudaErrors;

/**
 * The details of one network in the {@link SelfTest}, which is run twice for this purpose.
 *
 * @param errors the error of each stage against float32 on the CPU
 * @param repeatable for each stage, whether the two runs were bitwise identical
 * @param failure why the network did not run; empty if it did
 */
public record ModelOutcome(String model, Map<String, Double> errors, Map<String, Boolean> repeatable, String failure) {
    /**
     * Runs every network. Unlike the self-test, it goes on after a wrong result or an error of the device.
     *
     * @param gpu index of the GPU; empty for the CPU
     */
    public static List<ModelOutcome> on(OptionalInt gpu, Precision precision) {
        List<ModelOutcome> outcomes = new ArrayList<>();
        for (TinyModel model : TinyModel.of(gpu)) {
            outcomes.add(attempt(
                    model.name(), () -> of(TinyStep.on(gpu, precision, model), TinyStep.on(gpu, precision, model))));
        }
        outcomes.add(attempt(
                TinyConvolution.NAME,
                () -> of(TinyConvolution.on(gpu, precision), TinyConvolution.on(gpu, precision))));
        return outcomes;
    }

    private static ModelOutcome attempt(String model, Supplier<ModelOutcome> run) {
        try {
            return run.get();
        } catch (RuntimeException | LinkageError e) {
            return new ModelOutcome(model, Map.of(), Map.of(), CudaErrors.reason(e));
        }
    }

    static ModelOutcome of(TinyStep first, TinyStep second) {
        Map<Stage, Boolean> repeatable = new LinkedHashMap<>();
        for (Stage stage : Stage.values()) {
            repeatable.put(stage, Arrays.deepEquals(results(first, stage), results(second, stage)));
        }
        return new ModelOutcome(first.model().name(), labeled(first.errors()), labeled(repeatable), "");
    }

    private static Object[] results(TinyStep step, Stage stage) {
        return switch (stage) {
            case DECODE -> step.decoded().logp();
            case SAMPLING -> step.decoded().tokens();
            case FORWARD ->
                new Object[] {
                    step.backpropagated().scores().logp(),
                    step.backpropagated().scores().entropy()
                };
            case BACKWARD -> new Object[] {step.backpropagated().gradient()};
            case UPDATE ->
                new Object[] {
                    step.updated().squaredNorm(),
                    step.updated().state().weights(),
                    step.updated().state().firstMoment(),
                    step.updated().state().secondMoment()
                };
        };
    }

    private static ModelOutcome of(TinyConvolution first, TinyConvolution second) {
        Map<Stage, Boolean> repeatable = Map.of(
                Stage.FORWARD,
                Arrays.equals(first.output(), second.output()),
                Stage.BACKWARD,
                Arrays.equals(first.gradient(), second.gradient()));
        return new ModelOutcome(TinyConvolution.NAME, labeled(first.errors()), labeled(repeatable), "");
    }

    private static <V> Map<String, V> labeled(Map<Stage, V> values) {
        Map<String, V> labeled = new LinkedHashMap<>();
        new TreeMap<>(values).forEach((stage, value) -> labeled.put(stage.label(), value));
        return labeled;
    }
}
