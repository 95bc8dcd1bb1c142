package org.waggle.executor.engine.runtime;

import ai.djl.engine.EngineException;
import ai.djl.pytorch.engine.PtNDManager;
import ai.djl.pytorch.engine.PtSymbolBlock;
import ai.djl.pytorch.jni.IValue;
import ai.djl.util.Utils;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.waggle.common.failure.OneLine;
import org.waggle.common.failure.RunException;
import org.waggle.executor.engine.optimizer.ShardLoops;

/** Loads the library of the CPU kernels from the jar. libtorch must be loaded first. */
final class KernelLibrary {
    /**
     * Guarded by the class. Starting the runtime may fail and be repeated, but operators can be registered only once.
     */
    private static boolean isLoaded;

    private KernelLibrary() {}

    /**
     * Loads the library if that is possible, and returns which kernels are then in use.
     *
     * @throws RunException if {@value CpuKernels#VARIABLE} names an instruction set that this CPU lacks
     */
    static synchronized CpuKernels open(PtNDManager owner) {
        Optional<String> failure = isLoaded ? Optional.empty() : load();
        isLoaded = failure.isEmpty();
        return failure.map(CpuKernels::absent).orElseGet(() -> registered(owner));
    }

    private static CpuKernels registered(PtNDManager owner) {
        try (PtSymbolBlock probe = TorchScript.load(owner, TorchArchive.probe("kernel_probe"));
                TorchArguments none = new TorchArguments();
                IValue number = new TorchScript(probe).value(1, "instruction_set", none)) {
            ShardLoops.useKernels();
            return CpuKernels.numbered((int) number.toLong());
        } catch (EngineException e) {
            return CpuKernels.absent(
                    "this libtorch lacks the C interface through which they register; use an official build");
        } catch (RunException e) {
            // The operator's only error is that the variable names no instruction set of this CPU.
            throw System.getenv(CpuKernels.VARIABLE) == null
                    ? e
                    : RunException.input(
                            "%s. For libtorch's operators, set it to %s", CudaErrors.reason(e), CpuKernels.NONE);
        }
    }

    /** Returns why there is no library to load on this machine, with what to do about it. Loads nothing. */
    static Optional<String> whyUnavailable() {
        if (CpuKernels.NONE.equals(System.getenv(CpuKernels.VARIABLE))) {
            return Optional.of("%s is %s; unset it".formatted(CpuKernels.VARIABLE, CpuKernels.NONE));
        }
        if (!System.getProperty("os.name").equals("Linux")) {
            return Optional.of("they need Linux");
        }
        return packaged().isPresent()
                ? Optional.empty()
                : Optional.of("this build has none for %s; install g++ on such a machine, and build Waggle again there"
                        .formatted(System.getProperty("os.arch")));
    }

    private static Optional<URL> packaged() {
        return Optional.ofNullable(KernelLibrary.class.getResource(
                "/kernels/%s/libwaggle_cpu.so".formatted(System.getProperty("os.arch"))));
    }

    /** Loads the library for this machine. Returns why that was impossible, with what to do about it. */
    private static Optional<String> load() {
        // The temporary folder may be mounted with noexec, whereas DJL has just loaded libtorch from its cache.
        List<Path> folders = List.of(Path.of(System.getProperty("java.io.tmpdir")), Utils.getEngineCacheDir());
        return whyUnavailable().or(() -> load(packaged().orElseThrow(), folders));
    }

    /** Loads a copy of a library from the first folder that permits it. Returns the reasons if none does. */
    static Optional<String> load(URL library, List<Path> folders) {
        List<String> reasons = new ArrayList<>();
        for (Path folder : folders) {
            try {
                loadCopy(library, folder);
                return Optional.empty();
            } catch (IOException | UnsatisfiedLinkError e) {
                reasons.add("%s: %s".formatted(folder, OneLine.of(e.toString())));
            }
        }
        return Optional.of(
                "they cannot be loaded from %s; set java.io.tmpdir to a writable folder without noexec, or build Waggle on this system"
                        .formatted(String.join(", or from ", reasons)));
    }

    /** Linux keeps a loaded library after its file is deleted, so nothing is left behind or shared between JVMs. */
    private static void loadCopy(URL library, Path folder) throws IOException {
        Path copy = Files.createTempFile(folder, "libwaggle_cpu", ".so");
        try (InputStream in = library.openStream()) {
            Files.write(copy, in.readAllBytes());
            System.load(copy.toAbsolutePath().toString());
        } finally {
            Files.delete(copy);
        }
    }
}
