package org.waggle.executor.engine.runtime;

import ai.djl.pytorch.jni.JniUtils;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.common.message.Term;
import org.waggle.executor.host.cuda.TorchPackage;
import org.waggle.executor.host.natives.CudaDriver;

/**
 * Describes the libtorch loaded in this JVM.
 *
 * @param version such as {@code 2.7.1}
 * @param flavor {@code cpu}, or {@code cu128} for CUDA 12.8
 * @param place jar or folder that it came from
 * @param gpus number of GPUs that it can use
 * @param bfloat16 whether it computes in bfloat16 on this CPU; otherwise it uses float32 with the rounded weights
 * @param kernels the CPU kernels that are registered with it
 */
public record Libtorch(String version, String flavor, String place, int gpus, boolean bfloat16, CpuKernels kernels) {
    /** The value of {@code --gpu} that selects the CPU. */
    public static final String NO_GPU = "none";

    /** The value of {@code --gpu} that selects every visible GPU. */
    public static final String ALL_GPUS = "all";

    /**
     * Resolves the {@code --gpu} option to GPU indices.
     *
     * @param requested indices separated by commas, {@value #ALL_GPUS}, {@value #NO_GPU}, or the empty string for the
     *     first usable GPU, if any; a visible GPU that cannot be used is then logged once
     * @return empty to compute on the CPU
     * @throws RunException if a requested GPU is not available
     */
    public static List<Integer> select(String requested) {
        if (requested.equals(NO_GPU)
                || (requested.isEmpty() && CudaDriver.gpus().isEmpty())) {
            return List.of();
        }
        int visible = loaded().gpus();
        if (requested.isEmpty()) {
            if (visible == 0) {
                UnusedGpu.warnOnce(UnusedGpu::message);
            }
            return visible == 0 ? List.of() : List.of(0);
        }
        List<Integer> indices =
                requested.equals(ALL_GPUS) ? IntStream.range(0, visible).boxed().toList() : indices(requested);
        if (visible == 0 || Collections.max(indices) >= visible) {
            throw unavailable(requested, visible);
        }
        return indices;
    }

    /** Returns the first GPU that {@link #select} returns, for work that uses only one. */
    public static OptionalInt gpu(String requested) {
        return select(requested).stream().mapToInt(Integer::intValue).findFirst();
    }

    /**
     * Parses GPU indices that are separated by commas, whether or not this machine has these GPUs.
     *
     * @throws RunException if the text is no such list, or repeats an index
     */
    public static List<Integer> indices(String requested) {
        List<String> items =
                Stream.of(requested.split(",", -1)).map(String::strip).toList();
        if (!items.stream().allMatch(item -> item.matches("\\d{1,4}"))) {
            throw RunException.input(
                    "Invalid %s: %s (must be %s, %s, a GPU index, or a list such as 0,2)",
                    Term.GPU.of(), requested, ALL_GPUS, NO_GPU);
        }
        List<Integer> indices = items.stream().map(Integer::valueOf).toList();
        if (Set.copyOf(indices).size() < indices.size()) {
            throw RunException.input(
                    "Invalid %s: %s (must name each GPU once; to share one between lanes, raise engine.lanes)",
                    Term.GPU.of(), requested);
        }
        return indices;
    }

    private static RunException unavailable(String requested, int visible) {
        String numbering = System.getenv("CUDA_VISIBLE_DEVICES") == null
                ? ""
                : "; those in CUDA_VISIBLE_DEVICES are numbered from 0";
        String reason = visible > 0
                ? "must be less than %d, the number of visible GPUs%s".formatted(visible, numbering)
                : "no GPU is visible to libtorch; "
                        + (CudaDriver.gpus().isEmpty() ? "run waggle doctor for a fix" : UnusedGpu.remedy());
        return new RunException(
                FailureKind.RESOURCE, "Invalid %s: %s (%s)".formatted(Term.GPU.of(), requested, reason));
    }

    /** Returns the version that DJL's binding requires, such as {@code 2.7.1}, without loading anything. */
    public static String requiredVersion() {
        return LibtorchSource.requiredVersion(TorchRuntime.classes());
    }

    /** Loads libtorch and returns its version with the build, such as {@code 2.7.1+cu126}. */
    public static String loadedBuild() {
        Libtorch torch = loaded();
        return TorchPackage.around(Path.of(torch.place()))
                .map(TorchPackage::version)
                .orElse(torch.version() + "+" + torch.flavor());
    }

    /** Returns the value of {@code PYTORCH_LIBRARY_PATH}, which takes precedence over any other libtorch. */
    public static Optional<String> namedFolder() {
        return Optional.ofNullable(System.getenv(LibtorchSource.FOLDER));
    }

    /**
     * Loads libtorch, once per JVM, and returns its description.
     *
     * @throws RunException of kind RESOURCE if no build is compatible with this machine
     */
    public static Libtorch loaded() {
        TorchRuntime runtime = TorchRuntime.instance();
        LibtorchSource source = runtime.source();
        boolean cuda = JniUtils.getFeatures().contains("CUDA");
        return new Libtorch(
                source.version(),
                source.flavor(),
                source.place(),
                cuda ? CudaDriver.gpus().size() : 0,
                runtime.arithmetic().bfloat16(),
                runtime.kernels());
    }
}
