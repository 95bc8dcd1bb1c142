package org.waggle.executor.engine.runtime;

import ai.djl.Device;
import ai.djl.pytorch.jni.JniUtils;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalInt;
import org.waggle.common.data.Precision;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.executor.cuda.TorchPackage;
import org.waggle.executor.natives.CudaDriver;

/**
 * Describes the libtorch loaded in this JVM.
 *
 * @param version such as {@code 2.7.1}
 * @param flavor {@code cpu}, or {@code cu128} for CUDA 12.8
 * @param place jar or folder that it came from
 * @param gpus number of GPUs that it can use
 * @param bfloat16 whether it computes in bfloat16 on this CPU; otherwise it uses float32 with the rounded weights
 */
public record Libtorch(String version, String flavor, String place, int gpus, boolean bfloat16) {
    /** The argument of {@link #gpu} that selects the CPU. */
    public static final String NO_GPU = "none";

    /**
     * Resolves the {@code --gpu} option to a GPU index.
     *
     * @param requested an index, {@value #NO_GPU}, or the empty string for the first usable GPU, if any; a visible GPU
     *     that cannot be used is then logged once
     * @return empty to compute on the CPU
     * @throws RunException if the requested GPU is not available
     */
    public static OptionalInt gpu(String requested) {
        if (requested.equals(NO_GPU)
                || (requested.isEmpty() && CudaDriver.gpus().isEmpty())) {
            return OptionalInt.empty();
        }
        int there = loaded().gpus();
        int number = requested.isEmpty() ? 0 : number(requested);
        if (number < there) {
            return OptionalInt.of(number);
        }
        if (requested.isEmpty()) {
            UnusedGpu.warnOnce(UnusedGpu::message);
            return OptionalInt.empty();
        }
        throw new RunException(
                FailureKind.RESOURCE,
                there == 0
                        ? "Invalid --gpu: %s (no GPU is visible to libtorch; %s)"
                                .formatted(
                                        requested,
                                        CudaDriver.gpus().isEmpty()
                                                ? "run waggle doctor for a fix"
                                                : UnusedGpu.remedy())
                        : "Invalid --gpu: %s (must be less than %d, the number of visible GPUs)"
                                .formatted(requested, there));
    }

    private static int number(String requested) {
        if (!requested.matches("\\d{1,4}")) {
            throw RunException.input("Invalid --gpu: %s (must be %s or a GPU index)", requested, NO_GPU);
        }
        return Integer.parseInt(requested);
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
                runtime.computed(Precision.BFLOAT16, Device.cpu()) == Precision.BFLOAT16);
    }
}
