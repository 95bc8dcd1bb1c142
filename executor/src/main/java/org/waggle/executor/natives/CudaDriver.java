package org.waggle.executor.natives;

import com.sun.jna.Function;
import com.sun.jna.NativeLibrary;
import java.io.Serializable;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * NVIDIA's driver, where this machine has one. It is asked itself: DJL asks CUDA's run-time library, which the packages
 * of PyTorch have under another name.
 */
public final class CudaDriver {
    private static final String LIBRARY = "libcuda.so.1";
    private static final int NAME_BYTES = 256;
    private static final String TF32 = "TORCH_ALLOW_TF32_CUBLAS_OVERRIDE";

    /** What CUDA and libtorch read when they start; what the user has set stays. */
    private static final Map<String, String> SETTINGS = Map.of(
            // nvidia-smi, which tells Spark of GPUs, numbers them so; CUDA itself begins with the fastest.
            "CUDA_DEVICE_ORDER",
            "PCI_BUS_ID",
            // Else the same products of matrices may have other last bits when streams work side by side.
            "CUBLAS_WORKSPACE_CONFIG",
            ":4096:8",
            // Products of float32 by the tensor cores, with factors of 11 bits: the outer layers take as long as all
            // others otherwise.
            TF32,
            "1");

    private static final Found FOUND = found();

    private CudaDriver() {}

    /**
     * A GPU that this process may use: {@code CUDA_VISIBLE_DEVICES} counts.
     *
     * @param name as {@code NVIDIA H200}
     * @param bytes its memory
     */
    public record Gpu(String name, long bytes) implements Serializable {
        private static final double GIBI = 1L << 30;

        /** For a person. */
        public String told() {
            return "%s, %.0f GiB".formatted(name, bytes / GIBI);
        }
    }

    private record Found(boolean isThere, List<Gpu> gpus) {}

    /** Whether this machine has the driver, which libtorch for CUDA doesn't load without. */
    public static boolean isPresent() {
        return FOUND.isThere();
    }

    /** The GPUs, by their numbers. */
    public static List<Gpu> gpus() {
        return FOUND.gpus();
    }

    /** Returns the variables to set, unless the environment has them. */
    static Map<String, String> defaults(Map<String, String> environment) {
        Map<String, String> defaults = new HashMap<>(SETTINGS);
        if ("0".equals(environment.get(TF32))) {
            // PyTorch's variable leaves cuDNN's convolutions in TF32. NVIDIA's own covers them.
            defaults.put("NVIDIA_TF32_OVERRIDE", "0");
        }
        return defaults;
    }

    private static Found found() {
        try {
            NativeLibrary driver = NativeLibrary.getInstance(LIBRARY);
            Function setenv = NativeLibrary.getProcess().getFunction("setenv");
            defaults(System.getenv()).forEach((name, value) -> setenv.invokeInt(new Object[] {name, value, 0}));
            int[] count = new int[1];
            boolean works = call(driver, "cuInit", 0) && call(driver, "cuDeviceGetCount", count);
            List<Gpu> gpus = new ArrayList<>();
            for (int i = 0; works && i < count[0]; i++) {
                gpus.add(gpu(driver, i));
            }
            return new Found(true, List.copyOf(gpus));
        } catch (UnsatisfiedLinkError e) {
            return new Found(false, List.of());
        }
    }

    private static Gpu gpu(NativeLibrary driver, int number) {
        int[] device = new int[1];
        byte[] name = new byte[NAME_BYTES];
        long[] bytes = new long[1];
        call(driver, "cuDeviceGet", device, number);
        call(driver, "cuDeviceGetName", name, NAME_BYTES, device[0]);
        call(driver, "cuDeviceTotalMem_v2", bytes, device[0]);
        String text = new String(name, StandardCharsets.UTF_8);
        return new Gpu(text.substring(0, Math.max(0, text.indexOf('\0'))), bytes[0]);
    }

    private static boolean call(NativeLibrary driver, String function, Object... arguments) {
        return driver.getFunction(function).invokeInt(arguments) == 0;
    }
}
