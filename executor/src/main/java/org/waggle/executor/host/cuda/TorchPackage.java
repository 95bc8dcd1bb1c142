package org.waggle.executor.host.cuda;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.waggle.executor.host.natives.CudaDriver.Gpu;

/**
 * PyTorch as pip installs it. Its libraries find NVIDIA's in the neighboring packages.
 *
 * @param folder the folder {@code torch}
 * @param version such as {@code 2.7.1+cu126}
 */
public record TorchPackage(Path folder, String version) {
    private static final Pattern VERSION = Pattern.compile("(?m)^__version__ = ['\"]([\\w.+-]+)");

    /** Reads the package in a folder; empty if there is none that this user can read. */
    public static Optional<TorchPackage> in(Path folder) {
        try {
            Matcher version = VERSION.matcher(Files.readString(folder.resolve("version.py")));
            return version.find() && Files.isRegularFile(folder.resolve("lib/libtorch.so"))
                    ? Optional.of(new TorchPackage(folder, version.group(1)))
                    : Optional.empty();
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /** Reads the package whose {@link #libraries} are in a folder. */
    public static Optional<TorchPackage> around(Path libraries) {
        return in(libraries.toAbsolutePath().resolveSibling(""));
    }

    /** Returns the folder of {@code libtorch.so}. */
    public Path libraries() {
        return folder.resolve("lib");
    }

    /** Returns why this package cannot compute on the GPUs with a binding for {@code release}; empty if it can. */
    public Optional<String> findError(String release, List<Gpu> gpus) {
        Optional<CudaBuild> build = Stream.of(CudaBuild.values())
                .filter(each -> each.version(release).equals(version))
                .findFirst();
        if (build.isEmpty()) {
            return Optional.of("%s is version %s, not %s for CUDA 12".formatted(folder, version, release));
        }
        return build.get().supports(gpus)
                ? Optional.empty()
                : Optional.of("%s is version %s, which has no kernels for this GPU".formatted(folder, version));
    }
}
