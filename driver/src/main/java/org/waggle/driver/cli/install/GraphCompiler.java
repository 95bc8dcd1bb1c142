package org.waggle.driver.cli.install;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.executor.host.cuda.GraphExtension;
import org.waggle.executor.host.cuda.TorchPackage;
import org.waggle.executor.host.hub.HubEnvironment;

/**
 * Compiles the CUDA graph extension. It has no kernels, so it needs neither a GPU nor the CUDA toolkit.
 *
 * @param compiler the program and its first arguments
 */
public record GraphCompiler(List<String> compiler) {
    /**
     * Returns the compiler of {@code CXX}, or else the PATH's.
     *
     * @throws RunException if there is none
     */
    public static GraphCompiler find() {
        HubEnvironment environment = HubEnvironment.current();
        String chosen = environment.variables().getOrDefault("CXX", "").strip();
        if (chosen.isEmpty()) {
            return Stream.of("g++", "c++", "clang++")
                    .flatMap(name -> environment.program(name).stream())
                    .map(program -> new GraphCompiler(List.of(program)))
                    .findFirst()
                    .orElseThrow(() -> failure("there is no C++ compiler", "install g++ or set CXX"));
        }
        List<String> words = List.of(chosen.split("\\s+"));
        if (environment.program(words.get(0)).isEmpty()) {
            throw failure("CXX names %s, which is not a program".formatted(words.get(0)), "correct or unset CXX");
        }
        return new GraphCompiler(words);
    }

    /**
     * Compiles the extension into the cache.
     *
     * @throws RunException if the compiler fails
     */
    public void build(GraphExtension extension, Staging staging) throws IOException {
        Path source = Files.writeString(staging.resolve("graph.cpp"), GraphExtension.source());
        Path library = staging.resolve("graph.so");
        List<String> command = new ArrayList<>(compiler);
        command.addAll(List.of("-std=c++17", "-O2", "-fPIC", "-shared", "-o", library.toString(), source.toString()));
        headers(extension.torch()).forEach(folder -> command.add("-I" + folder));
        command.add("-L" + extension.torch().libraries());
        command.addAll(List.of("-Wl,--no-as-needed", "-lc10", "-lc10_cuda", "-ltorch_cpu", "-ltorch_cuda"));
        int code = staging.run(command);
        if (code != 0) {
            throw failure(
                    "%s exited with %d".formatted(compiler.get(0), code),
                    "see its messages above; set CXX to a compiler for C++17");
        }
        staging.publish(library, extension.file());
    }

    /**
     * Returns the include folders. NVIDIA's runtime package lacks {@code crt/}, which PyTorch's dependency Triton has.
     */
    private static List<Path> headers(TorchPackage torch) {
        Path packages = torch.folder().resolveSibling("");
        Optional<Path> crt = Stream.of("nvidia/cuda_nvcc/include", "triton/backends/nvidia/include")
                .map(packages::resolve)
                .filter(folder -> Files.isDirectory(folder.resolve("crt")))
                .findFirst();
        if (crt.isEmpty()) {
            throw failure(
                    "%s lacks the CUDA headers of PyTorch's dependencies".formatted(packages),
                    "pass --cuda to install a complete PyTorch");
        }
        return List.of(torch.folder().resolve("include"), packages.resolve("nvidia/cuda_runtime/include"), crt.get());
    }

    private static RunException failure(String reason, String remedy) {
        return new RunException(
                FailureKind.RESOURCE,
                "Cannot build the CUDA graph extension: %s (%s, or pass --no-graphs; the GPU works without it)"
                        .formatted(reason, remedy));
    }
}
