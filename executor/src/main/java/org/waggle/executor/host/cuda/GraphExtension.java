package org.waggle.executor.host.cuda;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.waggle.common.architecture.Script;
import org.waggle.common.failure.RunException;

/**
 * The CUDA graph extension in the cache. Its file is named after its source and the PyTorch that it was compiled for,
 * so an upgrade of either never loads an old build, and several versions of Waggle can share a cache.
 */
public record GraphExtension(GpuCache cache, TorchPackage torch) {
    /** The environment variable that turns CUDA graphs off if it is 0. */
    public static final String SWITCH = "WAGGLE_CUDA_GRAPHS";

    private static final String PREFIX = "graphs-";

    /**
     * Returns whether the environment allows CUDA graphs.
     *
     * @throws RunException if {@value #SWITCH} is neither 0 nor 1
     */
    public static boolean isAllowed(Map<String, String> variables) {
        String value = variables.getOrDefault(SWITCH, "");
        if (!value.matches("[01]?")) {
            throw RunException.input("Invalid %s: %s (must be 0 or 1)", SWITCH, value);
        }
        return !value.equals("0");
    }

    /** Returns the C++ source. */
    public static String source() {
        return Script.of(GraphExtension.class, "/cpp/graph.cpp").source();
    }

    /** Returns the path of the compiled library, which need not exist. */
    public Path file() {
        UUID hash = UUID.nameUUIDFromBytes(source().getBytes(StandardCharsets.UTF_8));
        return cache.root().resolve("%s%s-%s.so".formatted(PREFIX, torch.version(), hash));
    }

    /** What the cache has of the extension. */
    public enum State {
        /** It was never built. */
        ABSENT,
        /** It was built only for other versions of Waggle or PyTorch. */
        STALE,
        /** The {@link #file} exists. */
        BUILT
    }

    /** Looks into the cache. */
    public State state() {
        try (Stream<Path> entries = Files.list(cache.root())) {
            if (entries.noneMatch(entry -> entry.getFileName().toString().startsWith(PREFIX))) {
                return State.ABSENT;
            }
            return Files.isRegularFile(file()) ? State.BUILT : State.STALE;
        } catch (IOException e) {
            // Most machines have no cache.
            return State.ABSENT;
        }
    }
}
