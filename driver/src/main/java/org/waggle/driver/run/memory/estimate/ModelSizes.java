package org.waggle.driver.run.memory.estimate;

import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.waggle.common.data.Precision;
import org.waggle.executor.engine.DecodingMemory;
import org.waggle.executor.engine.GpuMemory;
import org.waggle.executor.engine.ParameterLayout;
import org.waggle.executor.engine.ParameterLayout.Parameter;
import org.waggle.executor.policy.ModelSpec;

/**
 * A model's parameter counts for the memory plan. They are computed once, because fitting a run tries many settings.
 *
 * @param values number of parameters, excluding any adapter
 * @param trained number of trained parameters: the adapter's, or all
 * @param adapter what an adapter has besides its factors
 */
record ModelSizes(
        long values,
        long trained,
        AdapterSizes adapter,
        Matrices linear,
        Matrices quantized,
        Map<Precision, GpuMemory> gpu) {
    private static final Pattern AFTER_LAYER = Pattern.compile("(?<=\\d)\\..*");

    /** The parameter count of a set of matrices: in total, and in the largest layer. */
    record Matrices(long values, long layer) {
        static Matrices of(List<Parameter> matrices) {
            Map<String, Long> layers = matrices.stream()
                    .collect(Collectors.groupingBy(
                            weight -> AFTER_LAYER.matcher(weight.name()).replaceFirst(""),
                            Collectors.summingLong(Parameter::size)));
            LongSummaryStatistics sizes =
                    layers.values().stream().mapToLong(Long::longValue).summaryStatistics();
            return new Matrices(sizes.getSum(), Math.max(0, sizes.getMax()));
        }
    }

    static ModelSizes of(ModelSpec spec) {
        ParameterLayout layout = spec.shape().layout();
        List<Parameter> linear =
                layout.parameters().stream().filter(Parameter::isLinear).toList();
        return new ModelSizes(
                layout.size(),
                spec.parameters(),
                AdapterSizes.of(spec),
                Matrices.of(linear),
                Matrices.of(linear.stream().filter(spec::isQuantized).toList()),
                Stream.of(Precision.values())
                        .collect(Collectors.toMap(precision -> precision, spec.shape()::gpuMemory)));
    }

    GpuMemory gpu(Precision precision) {
        return Objects.requireNonNull(gpu.get(precision));
    }

    DecodingMemory decoding(Precision precision) {
        return gpu(precision).cache();
    }
}
