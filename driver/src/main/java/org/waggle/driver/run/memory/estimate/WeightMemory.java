package org.waggle.driver.run.memory.estimate;

import java.util.ArrayList;
import java.util.List;
import org.waggle.common.data.Precision;
import org.waggle.common.data.Records;
import org.waggle.common.recipe.AdapterRecipe.Lora;
import org.waggle.common.recipe.Offload;
import org.waggle.driver.run.memory.estimate.MemoryPart.Owner;
import org.waggle.driver.run.memory.estimate.MemoryPart.When;
import org.waggle.executor.engine.FourBitMatrix;
import org.waggle.executor.model.policy.ModelSpec;

/** The memory of an open model's weights. */
public record WeightMemory(BaseModel base, Precision precision, Offload offload, Device device) {
    /**
     * The temporary GPU memory for dequantizing: the indices and float32 values of one block (see {@code block_rows} in
     * stored.py).
     */
    private static final double DEQUANTIZING_BYTES = 8.0 * (1 << 24);

    private static final String MAPPED = "memory-mapped";

    boolean isAdapted() {
        return spec().adapter() instanceof Lora;
    }

    /** Returns the memory plan entries for a trained model's weights. */
    List<MemoryPart> trained() {
        List<MemoryPart> parts = new ArrayList<>(isAdapted() ? frozen() : List.of());
        Version version = version();
        parts.add(part(version, version.name(), "; twice while lanes use two versions"));
        return parts;
    }

    /**
     * Like {@link #trained()}, in a process with several GPUs. Each has its own offloaded base, unless it is mapped.
     */
    List<MemoryPart> trained(int gpus) {
        int copies = isMapped() && sizes().quantized().values() == 0 ? 1 : gpus;
        return trained().stream()
                .map(part -> part.onGpu() ? part : part.times(copies))
                .toList();
    }

    /** Returns the memory of an additional version of the trained weights, such as the reference policy. */
    MemoryPart otherVersion(String what, String remark) {
        return part(version(), what, remark);
    }

    private Version version() {
        return MemoryRules.of(spec()).version(this);
    }

    private MemoryPart part(Version version, String what, String remark) {
        return new MemoryPart(When.ALWAYS, Owner.PROCESS, what, version.bytes(), version.type() + remark).on(device);
    }

    /** The memory of one version of a trained model that is not shared with other versions. */
    record Version(String name, double bytes, String type) {}

    Version allWeights() {
        return new Version("weights", (double) sizes().values() * held().bytes(), type());
    }

    Version adapter() {
        // Joining the adapters of fused projections pads their copy with zeros.
        long copied = sizes().adapter().copied();
        double joined = 2.0 * (sizes().trained() - copied) * computed().bytes();
        double rounded = precision == Precision.FLOAT32
                ? 0
                : (double) copied * computed().bytes();
        double bytes = (double) sizes().trained() * Float.BYTES + joined + rounded;
        return new Version("adapter", bytes, "float32, and a copy to compute with");
    }

    /** Returns the memory plan entries for the weights of a model that is only used for scoring. */
    public List<MemoryPart> forInference() {
        return isAdapted() ? trained() : frozen();
    }

    /** Returns the memory plan entries for the frozen base weights, of which a process holds one copy. */
    private List<MemoryPart> frozen() {
        String format = sizes().quantized().values() > 0 ? spec().quantization().name() : isMapped() ? MAPPED : type();
        boolean mapsAll = usesKernels() && isMapped();
        return List.of(
                shared(When.ALWAYS, "base model, linear layers", linearBytes(), format)
                        .on(offload == Offload.BASE ? Device.CPU : device),
                shared(
                                When.ALWAYS,
                                "base model, other weights",
                                (double) (sizes().values() - sizes().linear().values())
                                        * (mapsAll ? base.mappedBytes().orElseThrow() : held().bytes()),
                                mapsAll ? MAPPED : type())
                        .on(device));
    }

    /**
     * Returns the memory of the weight copy with which libtorch decodes on a CPU. A frozen base's copy is kept after
     * generation, and omits quantized matrices.
     */
    MemoryPart decodingCopy(When when) {
        double values = (double) sizes().decoding(precision).reorderedWeights() / precision.bytes()
                - sizes().quantized().values();
        int bytes = computed().bytes();
        return shared(
                when,
                "weights packed for decoding, %d bits".formatted(Byte.SIZE * bytes),
                device.isGpu() || usesKernels() ? 0 : Math.max(0, values) * bytes,
                "");
    }

    /** Returns the bytes of the decoding copy of an adapter's own LM head, which lasts as long as its sessions. */
    double headDecodingCopy() {
        return device.isGpu() || usesKernels()
                ? 0
                : (double) sizes().adapter().head() * computed().bytes();
    }

    /** Bounds the bytes of the frozen matrices that a lane has dequantized, converted or uploaded at once. */
    public double expanded() {
        if (usesKernels()) {
            return 0;
        }
        boolean isUploaded = device.isGpu() && offload == Offload.BASE;
        ModelSizes.Matrices matrices = isUploaded || isMapped() ? sizes().linear() : sizes().quantized();
        // A layer is uploaded before the previous one is released.
        double uploaded = isUploaded ? 2 * linearBytes() * matrices.layer() / matrices.values() : 0;
        double temporary = device.isGpu() && sizes().quantized().values() > 0 ? DEQUANTIZING_BYTES : 0;
        return (double) matrices.layer() * computed().bytes() + uploaded + temporary;
    }

    private double linearBytes() {
        double quantized = sizes().quantized().values();
        int width = isMapped() ? base.mappedBytes().orElseThrow() : held().bytes();
        return quantized * FourBitMatrix.bytesPerValue(spec().quantization())
                + (sizes().linear().values() - quantized) * width;
    }

    /**
     * Returns whether unquantized linear layers stay memory-mapped in their file's dtype. Mirrors the rule in
     * FrozenLoader.
     */
    private boolean isMapped() {
        return (offload == Offload.BASE || !device.isGpu())
                && base.mappedBytes().orElse(Integer.MAX_VALUE) <= precision.bytes();
    }

    private boolean usesKernels() {
        return MemoryRules.of(spec()).usesKernels(device, precision);
    }

    private Precision computed() {
        return device.computed(precision);
    }

    /** Returns the dtype of the weights that are read into memory. */
    private Precision held() {
        return usesKernels() ? precision : computed();
    }

    private MemoryPart shared(When when, String what, double bytes, String remark) {
        return new MemoryPart(when, Owner.PROCESS, what, bytes, remark)
                .sharedAs(List.of(base.identity(), spec().quantization(), precision, offload == Offload.BASE)
                        .toString());
    }

    private ModelSizes sizes() {
        return base.sizes();
    }

    private String type() {
        return Records.kebab(precision.name()) + (held() == precision ? "" : ", held as float32 on this CPU");
    }

    private ModelSpec spec() {
        return base.spec();
    }
}
