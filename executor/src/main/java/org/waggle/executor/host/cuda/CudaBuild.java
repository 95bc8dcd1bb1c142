package org.waggle.executor.host.cuda;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import org.waggle.executor.host.natives.CudaDriver.Gpu;

/** A build of PyTorch for CUDA that DJL's binding loads. The first that supports a GPU is preferred. */
public enum CudaBuild {
    /** PyPI's build, for Maxwell to Hopper. */
    CU126(50, 99),
    /** The build for Turing and later, including Blackwell. Only PyTorch's own index has it. */
    CU128(75, Integer.MAX_VALUE);

    private final int oldest;
    private final int newest;

    CudaBuild(int oldest, int newest) {
        this.oldest = oldest;
        this.newest = newest;
    }

    /** Returns the preferred build for the GPUs; empty if there is no GPU, or no build supports it. */
    public static Optional<CudaBuild> of(List<Gpu> gpus) {
        return Stream.of(values()).filter(build -> build.supports(gpus)).findFirst();
    }

    /** Returns whether the build has kernels for the newest of the GPUs. */
    boolean supports(List<Gpu> gpus) {
        int capability = gpus.stream().mapToInt(Gpu::capability).max().orElse(0);
        return capability >= oldest && capability <= newest;
    }

    /** Returns the build's full version for a release, such as {@code 2.7.1+cu126}. */
    public String version(String release) {
        return release + "+" + this;
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
