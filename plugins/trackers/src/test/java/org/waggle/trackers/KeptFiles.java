package org.waggle.trackers;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.waggle.common.spi.TrackedRun;
import org.waggle.common.spi.TrackerFiles;

/** The folder of a run, in memory. */
public final class KeptFiles implements TrackerFiles {
    private final Map<String, ByteArrayOutputStream> files = new LinkedHashMap<>();
    private final Map<String, KeptFiles> folders = new LinkedHashMap<>();

    /** Returns the run {@code bees-2} of the recipe {@code bees}, with {@code given} steps already logged. */
    public TrackedRun run(int given) {
        return new TrackedRun("bees", "bees-2", given, new TreeMap<>(Map.of("seed", "1")), this);
    }

    /** Paths of all files, in the order that they were made. */
    public List<String> names() {
        return List.copyOf(files.keySet());
    }

    /** What a file holds. */
    public byte[] bytes(String path) {
        return Objects.requireNonNull(files.get(path), path).toByteArray();
    }

    @Override
    public Optional<String> read(String path) {
        return Optional.ofNullable(files.get(path)).map(file -> file.toString(UTF_8));
    }

    @Override
    public KeptFiles at(String uri) {
        return folders.computeIfAbsent(uri, key -> new KeptFiles());
    }

    @Override
    public void write(String path, String text) {
        create(path);
        Objects.requireNonNull(files.get(path)).writeBytes(text.getBytes(UTF_8));
    }

    @Override
    public OutputStream create(String path) {
        ByteArrayOutputStream file = new ByteArrayOutputStream();
        files.put(path, file);
        return file;
    }
}
