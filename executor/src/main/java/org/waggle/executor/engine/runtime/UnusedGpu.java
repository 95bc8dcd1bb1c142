package org.waggle.executor.engine.runtime;

import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.slf4j.LoggerFactory;
import org.waggle.executor.host.cuda.CudaBuild;
import org.waggle.executor.host.cuda.GpuCache;
import org.waggle.executor.host.natives.CudaDriver;

/** Explains why this process computes on the CPU although it has a GPU. */
public final class UnusedGpu {
    private static final AtomicBoolean WARNED = new AtomicBoolean();

    private UnusedGpu() {}

    /** Returns the warning for a GPU that the loaded libtorch cannot use, with the remedy. */
    public static String message() {
        Libtorch torch = Libtorch.loaded();
        List<String> rejections = TorchRuntime.instance().search().rejections();
        return "a GPU is present, but libtorch %s (%s, from %s) cannot use it%s; falling back to the CPU (%s)"
                .formatted(
                        torch.version(),
                        torch.flavor(),
                        torch.place(),
                        rejections.isEmpty() ? "" : ", and " + String.join(", and ", rejections),
                        remedy());
    }

    /** Returns what makes this machine's GPU usable. */
    public static String remedy() {
        if (CudaDriver.gpus().isEmpty()) {
            return "install the NVIDIA driver on that host, or check CUDA_VISIBLE_DEVICES";
        }
        // With the build named, the command fills the cache even if its own Python has a PyTorch that this JVM missed.
        String unset = Libtorch.namedFolder().isEmpty() ? "" : "unset " + LibtorchSource.FOLDER + " and ";
        return CudaBuild.of(CudaDriver.gpus())
                .map(build -> "%srun %s --cuda %s".formatted(unset, GpuCache.COMMAND, build))
                .orElse("PyTorch needs a GPU of compute capability 5.0 or later; pass --gpu none");
    }

    /** Logs a warning, unless this JVM has already logged one. */
    public static void warnOnce(Supplier<String> warning) {
        if (!WARNED.getAndSet(true)) {
            LoggerFactory.getLogger(UnusedGpu.class).warn("{}", warning.get());
        }
    }
}
