package org.waggle.driver.run.memory.estimate;

import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.waggle.common.data.Precision;
import org.waggle.common.recipe.AdapterRecipe.Lora;
import org.waggle.executor.engine.AdapterLayout;
import org.waggle.executor.engine.DecodingMemory;
import org.waggle.executor.engine.GpuMemory;
import org.waggle.executor.engine.ModelPart;
import org.waggle.executor.engine.ParameterLayout;
import org.waggle.executor.engine.ParameterLayout.Parameter;
import org.waggle.executor.learn.gradient.Pipeline;
import org.waggle.executor.model.policy.ModelSpec;

/**
 * A model's parameter counts for the memory plan. They are computed once, because fitting a run tries many settings.
 *
 * @param values number of parameters, excluding any adapter
 * @param trained number of trained parameters: the adapter's, or all
 * @param adapter what an adapter has besides its factors
 * @param divisions the sizes on each GPU, by the number of GPUs; filled on demand
 */
record ModelSizes(
        long values,
        long trained,
        AdapterSizes adapter,
        Matrices linear,
        Matrices quantized,
        Map<Precision, GpuMemory> gpu,
        Map<Integer, List<ModelSizes>> divisions) {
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
        return of(spec, spec.shape().layout(), spec.parameters(), AdapterSizes.of(spec), spec.shape()::gpuMemory);
    }

    private static ModelSizes of(
            ModelSpec spec,
            ParameterLayout layout,
            long trained,
            AdapterSizes adapter,
            Function<Precision, GpuMemory> gpu) {
        List<Parameter> linear =
                layout.parameters().stream().filter(Parameter::isLinear).toList();
        return new ModelSizes(
                layout.size(),
                trained,
                adapter,
                Matrices.of(linear),
                Matrices.of(linear.stream().filter(spec::isQuantized).toList()),
                Stream.of(Precision.values()).collect(Collectors.toMap(precision -> precision, gpu)),
                new ConcurrentHashMap<>());
    }

    /** Returns the sizes of what one of a lane's GPUs holds of this text model. */
    ModelSizes on(LaneGpu place, ModelSpec spec) {
        return divisions
                .computeIfAbsent(place.span(), span -> divided(spec, span))
                .get(place.index());
    }

    private List<ModelSizes> divided(ModelSpec spec, int span) {
        List<ModelPart> parts = ModelPart.of(spec.text(), span);
        ModelSizes none = of(spec, new ParameterLayout.Builder().build(), 0, AdapterSizes.NONE, this::gpu);
        List<ModelSizes> sizes = new ArrayList<>(Collections.nCopies(span, none.ofPasses(parts.get(0), 0)));
        parts.forEach(part -> sizes.set(part.gpu(), ofPart(spec, part).ofPasses(part, Pipeline.depth(parts.size()))));
        return sizes;
    }

    private ModelSizes ofPart(ModelSpec spec, ModelPart part) {
        if (!(spec.adapter() instanceof Lora lora)) {
            return of(spec, part.layout(), part.layout().size(), adapter, this::gpu);
        }
        AdapterLayout own = AdapterLayout.of(spec.shape(), lora).within(part);
        return of(spec, part.layout(), own.size(), adapter.within(own), this::gpu);
    }

    private ModelSizes ofPasses(ModelPart part, int waiting) {
        Map<Precision, GpuMemory> own = new EnumMap<>(gpu);
        own.replaceAll((precision, whole) -> whole.of(part, waiting));
        return new ModelSizes(values, trained, adapter, linear, quantized, own, divisions);
    }

    GpuMemory gpu(Precision precision) {
        return Objects.requireNonNull(gpu.get(precision));
    }

    DecodingMemory decoding(Precision precision) {
        return gpu(precision).cache();
    }
}
