package org.waggle.driver.cli.install;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.executor.host.cuda.CudaBuild;
import org.waggle.executor.host.cuda.GpuCache;
import org.waggle.executor.host.cuda.Pythons;
import org.waggle.executor.host.cuda.TorchPackage;

/**
 * Installs PyTorch into the cache with the user's pip, whose configuration supplies mirrors, proxies and certificates.
 *
 * @param python the interpreter that has pip
 * @param minor its minor version, such as 12
 */
public record Pip(String python, int minor) {
    private static final Pattern PYTHON_VERSION = Pattern.compile("\\(python 3\\.(\\d{1,3})");
    private static final String PYTORCH_INDEX = "https://download.pytorch.org/whl/";

    /** The newest Python for which the required PyTorch has wheels. */
    private static final int NEWEST_MINOR = 13;

    /**
     * Returns the pip of the first Python that has one.
     *
     * @throws RunException if none has
     */
    public static Pip find() {
        List<String> pythons = Pythons.all();
        for (String python : pythons) {
            Optional<Pip> pip = Pythons.output(python, "-m", "pip", "--version")
                    .flatMap(text -> PYTHON_VERSION.matcher(text).results().findFirst())
                    .map(version -> new Pip(python, Integer.parseInt(version.group(1))));
            if (pip.isPresent()) {
                return pip.get();
            }
        }
        throw failure(
                pythons.isEmpty()
                        ? "there is no Python (install Python 3 with pip, or set WAGGLE_PYTHON)"
                        : "there is no pip (run %s -m ensurepip, or set WAGGLE_PYTHON to a Python with pip)"
                                .formatted(pythons.get(0)));
    }

    /**
     * Installs PyTorch with NVIDIA's libraries.
     *
     * @param release such as {@code 2.7.1}
     * @param index replaces pip's index
     * @throws RunException if pip fails or installs another build
     */
    public TorchPackage install(
            String release, CudaBuild build, Optional<String> index, GpuCache cache, Staging staging)
            throws IOException {
        String version = build.version(release);
        Path packages = staging.resolve("packages");
        List<String> command = command(packages);
        command.addAll(requirement(release, build, index));
        int code = staging.run(command);
        if (code != 0) {
            throw failure("pip exited with %d (see its messages above; --index-url must name an index with torch %s)"
                    .formatted(code, version));
        }
        String installed = TorchPackage.in(packages.resolve("torch"))
                .map(TorchPackage::version)
                .orElse("no PyTorch");
        if (!installed.equals(version)) {
            throw failure("pip installed %s instead of %s (pass --index-url %s%s)"
                    .formatted(installed, version, PYTORCH_INDEX, build));
        }
        staging.publish(packages, cache.packages(version));
        return cache.torch(version).orElseThrow();
    }

    private List<String> command(Path target) {
        List<String> command = new ArrayList<>(List.of(python, "-m", "pip", "install", "--target", target.toString()));
        command.addAll(List.of("--no-user", "--no-compile", "--no-warn-conflicts", "--only-binary", ":all:"));
        if (minor > NEWEST_MINOR) {
            // Only the native libraries are used, so another Python's wheel serves as well.
            command.addAll(List.of("--python-version", "3." + NEWEST_MINOR));
        }
        return command;
    }

    private static List<String> requirement(String release, CudaBuild build, Optional<String> index) {
        List<String> arguments = new ArrayList<>();
        index.ifPresent(url -> arguments.addAll(List.of("--index-url", url)));
        if (build == CudaBuild.CU126) {
            // PyPI's wheel has no label, and pip would prefer any labeled one.
            arguments.add("torch==%1$s,!=%1$s+cpu,!=%1$s+cu118,!=%1$s+cu128".formatted(release));
            return arguments;
        }
        if (index.isEmpty()) {
            arguments.addAll(List.of("--extra-index-url", PYTORCH_INDEX + build));
        }
        arguments.add("torch==" + build.version(release));
        return arguments;
    }

    private static RunException failure(String reason) {
        return new RunException(FailureKind.RESOURCE, "Cannot install PyTorch: " + reason);
    }
}
