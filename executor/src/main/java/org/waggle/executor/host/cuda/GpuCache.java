package org.waggle.executor.host.cuda;

import java.nio.file.Path;
import java.util.Optional;
import org.waggle.executor.host.hub.HubEnvironment;

/**
 * The folder that {@value #COMMAND} fills. An entry appears by one rename, so whatever exists is complete.
 *
 * @param root an absolute path, which need not exist
 */
public record GpuCache(Path root) {
    /** The command that installs into the cache. */
    public static final String COMMAND = "waggle install-gpu";

    /** The environment variable that moves the cache. */
    public static final String VARIABLE = "WAGGLE_CACHE_DIR";

    /** Returns the cache of this process. */
    public static GpuCache current() {
        return new GpuCache(HubEnvironment.current().cacheFolder(VARIABLE, "waggle"));
    }

    /** Returns the folder for the packages of a PyTorch version, such as {@code 2.7.1+cu126}, and its dependencies. */
    public Path packages(String version) {
        return root.resolve("torch-" + version);
    }

    /** Returns PyTorch of that version, if it is installed. */
    public Optional<TorchPackage> torch(String version) {
        return TorchPackage.in(packages(version).resolve("torch"));
    }
}
