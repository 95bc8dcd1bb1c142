package org.waggle.driver.cli.hardware;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.hadoop.util.ShutdownHookManager;
import org.jspecify.annotations.Nullable;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.OneLine;
import org.waggle.common.failure.RunException;
import org.waggle.common.warning.WarningKind;
import org.waggle.driver.cli.install.GraphCompiler;
import org.waggle.driver.cli.install.Pip;
import org.waggle.driver.cli.install.Staging;
import org.waggle.driver.cli.option.ModelOptions;
import org.waggle.driver.cli.training.StopNotice;
import org.waggle.executor.engine.runtime.Libtorch;
import org.waggle.executor.host.cuda.CudaBuild;
import org.waggle.executor.host.cuda.GpuCache;
import org.waggle.executor.host.cuda.GraphExtension;
import org.waggle.executor.host.cuda.TorchPackage;
import org.waggle.executor.host.cuda.TorchSearch;
import org.waggle.executor.host.natives.CudaDriver;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code waggle install-gpu}: fills the cache in which the driver and executors look for CUDA libraries. */
@Command(
        name = "install-gpu",
        description = {
            "Installs PyTorch's CUDA libraries, and builds the CUDA graph extension.",
            "Both go into WAGGLE_CACHE_DIR (default: ~/.cache/waggle), where Waggle finds",
            "them. No Python environment changes. Downloads about 3 GB with pip, unless",
            "a suitable PyTorch is installed."
        },
        footer = {"", "Example: waggle install-gpu && waggle doctor"})
public final class InstallGpuCommand implements Runnable {
    @Option(
            names = "--cuda",
            paramLabel = "cu126|cu128",
            description = "Build to install into the cache, even without a GPU (default: the one for this machine's"
                    + " GPU). RTX 50 and B200 need cu128; V100 and older need cu126.")
    private @Nullable CudaBuild cuda;

    @Option(
            names = "--index-url",
            paramLabel = "URL",
            description = "Package index (default: pip's own, and for cu128 also PyTorch's).")
    private @Nullable String index;

    @Option(names = "--no-graphs", description = "Skips the CUDA graph extension, which needs a C++ compiler.")
    private boolean noGraphs;

    @Override
    public void run() {
        CudaBuild build = build();
        GpuCache cache = GpuCache.current();
        Consumer<String> progress = System.out::println;
        try (Staging staging = Staging.in(cache, progress)) {
            Runnable hook = () -> stop(staging);
            ShutdownHookManager.get().addShutdownHook(hook, 0);
            try {
                install(build, cache, staging);
            } finally {
                if (!StopNotice.isStopping()) {
                    ShutdownHookManager.get().removeShutdownHook(hook);
                }
            }
        } catch (IOException e) {
            throw new RunException(
                    FailureKind.RESOURCE,
                    "Cannot install into %s: %s (set %s to a writable folder)"
                            .formatted(cache.root(), OneLine.of(e), GpuCache.VARIABLE),
                    e);
        }
    }

    private static void stop(Staging staging) {
        staging.close();
        System.err.printf("%nStopped. Run %s again to finish.%n", GpuCache.COMMAND);
    }

    private CudaBuild build() {
        if (!System.getProperty("os.name").equals("Linux")
                || !System.getProperty("os.arch").equals("amd64")) {
            throw new RunException(FailureKind.RESOURCE, "Cannot install: GPUs are supported only on Linux x86-64");
        }
        if (cuda != null) {
            return cuda;
        }
        if (CudaDriver.gpus().isEmpty()) {
            throw new RunException(
                    FailureKind.RESOURCE,
                    "Cannot choose a PyTorch build: no GPU is visible (check nvidia-smi; to install for another"
                            + " machine, pass --cuda cu126, or --cuda cu128 for RTX 50 and B200)");
        }
        return CudaBuild.of(CudaDriver.gpus())
                .orElseThrow(() -> new RunException(
                        FailureKind.RESOURCE,
                        "Cannot install: PyTorch needs a GPU of compute capability 5.0 or later"));
    }

    private void install(CudaBuild build, GpuCache cache, Staging staging) throws IOException {
        TorchPackage torch = torch(build, cache, staging);
        System.out.printf("PyTorch %s is in %s%n", torch.version(), torch.folder());
        Libtorch.namedFolder()
                .filter(named -> !Path.of(named).equals(torch.libraries()))
                .ifPresent(named -> ModelOptions.printHint(WarningKind.PYTORCH_PATH_OVERRIDES_INSTALL.of(
                        "PYTORCH_LIBRARY_PATH=%s takes precedence (unset it to use this PyTorch)".formatted(named))));
        if (!noGraphs) {
            // Always compiled, because an existing file may be the one that does not load.
            GraphExtension extension = new GraphExtension(cache, torch);
            GraphCompiler compiler = GraphCompiler.find();
            System.out.println("Building the CUDA graph extension");
            compiler.build(extension, staging);
            System.out.println("The CUDA graph extension is " + extension.file());
        }
    }

    private TorchPackage torch(CudaBuild build, GpuCache cache, Staging staging) throws IOException {
        String release = Libtorch.requiredVersion();
        Optional<TorchPackage> present = cuda == null ? usable(release) : cache.torch(build.version(release));
        if (present.isPresent()) {
            return present.get();
        }
        Pip pip = Pip.find();
        System.out.printf("Installing PyTorch %s into %s%n", build.version(release), cache.root());
        return pip.install(release, build, Optional.ofNullable(index), cache, staging);
    }

    /** Returns the PyTorch that a run would use on this machine's GPUs. */
    private static Optional<TorchPackage> usable(String release) {
        List<CudaDriver.Gpu> gpus = CudaDriver.gpus();
        return Libtorch.namedFolder()
                .flatMap(named -> TorchPackage.around(Path.of(named)))
                .filter(torch -> torch.findError(release, gpus).isEmpty())
                .or(() -> TorchSearch.run(release, gpus).found());
    }
}
