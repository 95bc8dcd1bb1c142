package org.waggle.executor.engine.runtime;

import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.slf4j.LoggerFactory;
import org.waggle.common.failure.OneLine;
import org.waggle.executor.host.cuda.GpuCache;
import org.waggle.executor.host.cuda.GraphExtension;
import org.waggle.executor.host.cuda.TorchPackage;
import org.waggle.executor.host.natives.CudaDriver;

/** Loads the CUDA graph extension after libtorch. Decoding works without it, so every failure is only a warning. */
final class GraphLoader {
    /** The variable that lists extra libraries for DJL to load. It takes precedence over the cache. */
    private static final String LIBRARIES = "PYTORCH_EXTRA_LIBRARY_PATH";

    private GraphLoader() {}

    /** Returns the name of the loaded extension, for messages; empty if decoding is to use no graphs. */
    static Optional<String> load(LibtorchSource source, Map<String, String> variables) {
        if (!GraphExtension.isAllowed(variables)) {
            return Optional.empty();
        }
        if (variables.containsKey(LIBRARIES)) {
            return Optional.of(LIBRARIES);
        }
        if (!source.isCuda() || CudaDriver.gpus().isEmpty()) {
            return Optional.empty();
        }
        return TorchPackage.around(Path.of(source.place()))
                .flatMap(torch -> load(new GraphExtension(GpuCache.current(), torch)));
    }

    private static Optional<String> load(GraphExtension extension) {
        GraphExtension.State state = extension.state();
        if (state == GraphExtension.State.BUILT) {
            try {
                System.load(extension.file().toString());
                return Optional.of(extension.file().toString());
            } catch (UnsatisfiedLinkError e) {
                warn(OneLine.of(String.valueOf(e.getMessage())));
            }
        } else if (state == GraphExtension.State.STALE) {
            warn("the extension in %s was built for another version of Waggle or PyTorch"
                    .formatted(extension.cache().root()));
        }
        return Optional.empty();
    }

    static void warn(String reason) {
        LoggerFactory.getLogger(GraphLoader.class)
                .warn(
                        "CUDA graphs are disabled: {} (rebuild it with {}, or set {}=0)",
                        reason,
                        GpuCache.COMMAND,
                        GraphExtension.SWITCH);
    }
}
