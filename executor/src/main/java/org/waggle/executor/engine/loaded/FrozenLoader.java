package org.waggle.executor.engine.loaded;

import ai.djl.Device;
import ai.djl.ndarray.types.DataType;
import ai.djl.pytorch.engine.PtNDArray;
import ai.djl.pytorch.engine.PtNDManager;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.waggle.common.architecture.Weight;
import org.waggle.common.data.Precision;
import org.waggle.common.recipe.Offload;
import org.waggle.common.recipe.Quantization;
import org.waggle.common.weights.Dtype;
import org.waggle.common.weights.FileRegion;
import org.waggle.executor.engine.ComputeSettings;
import org.waggle.executor.engine.FlatVector;
import org.waggle.executor.engine.FourBitMatrix;
import org.waggle.executor.engine.FrozenSource;
import org.waggle.executor.engine.ParameterLayout;
import org.waggle.executor.engine.ParameterLayout.Parameter;
import org.waggle.executor.engine.runtime.Tensors;
import org.waggle.executor.engine.runtime.TorchRuntime;

/**
 * Loads frozen weights in the form that takes the least memory. Linear layers stay in 4 bits, or in host memory in
 * their file's dtype, and are converted on each use. All other weights are ready to use, which for the CPU kernels is
 * any dtype.
 */
final class FrozenLoader {

    private final FrozenSource source;
    private final ComputeSettings settings;
    private final Precision computed;
    private final boolean kernels;
    private final boolean offloads;
    private final boolean mapsAnyType;
    private final PtNDManager device;
    private final PtNDManager host;
    private final Map<Long, FileRegion> regions;
    private final MappedFiles files;
    private final PtNDArray empty;

    /** Creates a loader of tensors that will belong to {@code owner}. */
    FrozenLoader(FrozenSource source, ComputeSettings settings, PtNDManager owner) {
        this.source = source;
        this.settings = settings;
        this.computed = TorchRuntime.instance().computed(settings.precision(), settings.device());
        this.kernels = TorchRuntime.instance().usesKernels(settings.precision(), settings.device());
        this.offloads = settings.offload() == Offload.BASE;
        this.mapsAnyType = offloads || settings.gpu().isEmpty();
        this.device = owner;
        this.host = owner.newSubManager(Device.cpu());
        this.regions = source.regions();
        this.files = new MappedFiles(host);
        this.empty = new FlatVector(owner, 1, computed, 0).tensor();
    }

    /** Loads consecutive {@link ParameterLayout#groups}, each of which the script uses as a single tensor. */
    List<LoadedWeight> load(List<List<Parameter>> groups) {
        List<LoadedWeight> loaded = new ArrayList<>();
        while (loaded.size() < groups.size()) {
            List<List<Parameter>> rest = groups.subList(loaded.size(), groups.size());
            long experts = rest.stream()
                    .takeWhile(
                            group -> settings.gpu().isPresent() && group.get(0).isExpert())
                    .count();
            loaded.addAll(loadTogether(rest.subList(0, (int) Math.max(1, experts))));
        }
        return loaded;
    }

    /**
     * Loads one group, or a layer's experts. Those share a vector if they are all ready to use, so that a decoding step
     * multiplies by them without a copy (expert_stacks.py).
     */
    private List<LoadedWeight> loadTogether(List<List<Parameter>> groups) {
        List<Map<String, PtNDArray>> parts = groups.stream().map(this::parts).toList();
        if (groups.size() == 1 || !parts.stream().allMatch(Map::isEmpty)) {
            return IntStream.range(0, groups.size())
                    .mapToObj(i -> completed(groups.get(i), parts.get(i)))
                    .toList();
        }
        ParameterLayout.Builder layout = new ParameterLayout.Builder();
        groups.forEach(group -> layout.fused(group.stream()
                .map(own -> new Weight(own.name(), own.shape(), own.role()))
                .toArray(Weight[]::new)));
        FlatVector values = vector(groups.stream().flatMap(List::stream).toList(), device, computed);
        return values.views(layout.build(), device).stream()
                .map(LoadedWeight::whole)
                .toList();
    }

    private Map<String, PtNDArray> parts(List<Parameter> group) {
        Map<String, PtNDArray> parts = new HashMap<>();
        if (group.get(0).isLinear()) {
            for (int i = 0; i < group.size(); i++) {
                addPart("." + i, group.get(i), parts);
            }
        }
        return parts;
    }

    /** Loads what the {@link #parts} of a group lack. */
    private LoadedWeight completed(List<Parameter> group, Map<String, PtNDArray> parts) {
        if (parts.isEmpty()) {
            return LoadedWeight.whole(whole(group));
        }
        for (int i = 0; i < group.size(); i++) {
            List<Parameter> part = group.subList(i, i + 1);
            parts.computeIfAbsent("." + i, any -> whole(part));
        }
        return new LoadedWeight(empty, parts);
    }

    List<MappedFileStamp> mappedFiles() {
        return files.stamps();
    }

    /**
     * Adds a matrix to {@code parts} if it is kept in 4 bits, memory-mapped for conversion on use, or offloaded to the
     * host. Otherwise adds nothing.
     */
    private void addPart(String key, Parameter matrix, Map<String, PtNDArray> parts) {
        Optional<FourBitMatrix> quantized = source.quantized(matrix);
        if (quantized.isPresent()) {
            addCodes(key, quantized.get(), parts);
        } else if (mapsAnyType) {
            exactRegion(matrix).flatMap(region -> files.view(matrix, region)).ifPresent(view -> parts.put(key, view));
        }
        if (offloads) {
            parts.computeIfAbsent(key, any -> read(List.of(matrix), host, settings.precision()));
        }
    }

    private void addCodes(String key, FourBitMatrix matrix, Map<String, PtNDArray> parts) {
        int blocks = matrix.scales().length;
        PtNDArray codes = Tensors.empty(host, DataType.UINT8, blocks, matrix.codes().length / blocks);
        Tensors.bytes(codes).put(matrix.codes());
        parts.put(key, placed(codes));
        parts.put(key + ".scales", placed(Tensors.floats(host, matrix.scales(), blocks, 1)));
        int format = Quantization.FOUR_BIT.indexOf(matrix.format());
        parts.put(key + ".size", Tensors.longs(host, new int[] {matrix.rows(), matrix.columns(), format}, 3));
    }

    private PtNDArray placed(PtNDArray onHost) {
        if (offloads || settings.gpu().isEmpty()) {
            return onHost;
        }
        try (onHost) {
            return onHost.toDevice(settings.device(), true);
        }
    }

    private PtNDArray whole(List<Parameter> group) {
        Parameter first = group.get(0);
        Dtype ready = computed == Precision.BFLOAT16 ? Dtype.BF16 : Dtype.F32;
        // Products with a vector can round differently at the arbitrary alignment of a file.
        boolean maps = settings.gpu().isEmpty() && group.size() == 1 && first.isMatrix() && !first.isValueHead();
        return exactRegion(first)
                .filter(region -> maps && (kernels || region.dtype() == ready))
                .flatMap(region -> files.view(first, region))
                .orElseGet(() -> read(group, device, kernels ? settings.precision() : computed));
    }

    /**
     * Returns a parameter's region in its file; empty if it cannot be mapped, or the compute precision would round its
     * values.
     */
    private Optional<FileRegion> exactRegion(Parameter parameter) {
        return Optional.ofNullable(regions.get(parameter.offset()))
                .filter(region -> settings.precision() == Precision.FLOAT32 || region.dtype() == Dtype.BF16);
    }

    private PtNDArray read(List<Parameter> group, PtNDManager owner, Precision held) {
        Parameter first = group.get(0);
        PtNDArray values = vector(group, owner, held).tensor();
        return first.isMatrix() ? (PtNDArray) values.reshape(-1, first.columns()) : values;
    }

    private FlatVector vector(List<Parameter> consecutive, PtNDManager owner, Precision held) {
        long size = consecutive.stream().mapToLong(Parameter::size).sum();
        FlatVector values = new FlatVector(owner, settings.threads(), settings.precision(), held, size);
        values.load(source.values(consecutive.get(0).offset(), size, settings.precision()));
        return values;
    }
}
