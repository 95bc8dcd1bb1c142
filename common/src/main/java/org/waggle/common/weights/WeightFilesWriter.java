package org.waggle.common.weights;

import java.io.Closeable;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.hadoop.fs.Path;
import org.jspecify.annotations.Nullable;
import org.waggle.common.storage.ChecksummedFile;
import org.waggle.common.storage.ChecksummedOutput;
import org.waggle.common.storage.Json;
import org.waggle.common.storage.Storage;

/**
 * Writes weights for {@link WeightFiles}: one file, or shards with an index if it would be too large. Bytes must follow
 * the tensors' declared order. Closing an unfinished writer discards the current shard.
 */
public final class WeightFilesWriter implements Closeable {
    /** Largest file in bytes, unless a single tensor is larger. */
    public static final long LARGEST_FILE_BYTES = 5_000_000_000L;

    private static final String SUFFIX = ".safetensors";

    private final Storage storage;
    private final Path folder;
    private final String name;
    private final List<List<TensorSpec>> files;
    private final int first;
    private final int end;
    private final List<ChecksummedFile> written = new ArrayList<>();
    private @Nullable SafetensorsWriter current;
    private long missing;

    private WeightFilesWriter(
            Storage storage, Path folder, String name, List<List<TensorSpec>> files, int first, int end) {
        this.storage = storage;
        this.folder = folder;
        this.name = name;
        this.files = files;
        this.first = first;
        this.end = end;
    }

    /**
     * Creates a writer for a model's or an adapter's weights.
     *
     * @param folder the checkpoint's folder
     * @param name path of the unsharded file within it
     * @param tensors in writing order
     * @param largestFileBytes maximum shard size, unless a single tensor is larger
     */
    public static WeightFilesWriter create(
            Storage storage, Path folder, String name, List<TensorSpec> tensors, long largestFileBytes) {
        List<List<TensorSpec>> files = split(tensors, largestFileBytes);
        return new WeightFilesWriter(storage, folder, name, files, 0, files.size());
    }

    /**
     * Returns a writer of only some files, so that several writers can share a model. It takes the bytes of those
     * files' tensors, and the writer of the last file adds the index.
     *
     * @param from first file, as numbered by {@link #split}
     * @param to exclusive; may exceed the number of files
     */
    public WeightFilesWriter only(int from, int to) {
        return new WeightFilesWriter(storage, folder, name, files, from, Math.min(to, files.size()));
    }

    /** Writes the next bytes, little-endian; a piece may hold parts of several tensors. */
    public void write(ByteBuffer bytes) {
        while (bytes.hasRemaining()) {
            SafetensorsWriter writer = missing == 0 ? next() : current();
            int limit = bytes.limit();
            bytes.limit((int) Math.min(limit, bytes.position() + missing));
            missing -= bytes.remaining();
            writer.write(bytes);
            bytes.limit(limit);
        }
    }

    /**
     * Commits the files, and writes the index if there are several.
     *
     * @throws IllegalStateException if fewer bytes were written than declared
     */
    public List<ChecksummedFile> finish() {
        closeCurrent();
        if (written.size() != end - first) {
            throw new IllegalStateException(
                    "Invalid number of files of %s: %d (must be %d)".formatted(name, written.size(), end - first));
        }
        if (files.size() > 1 && end == files.size()) {
            try (ChecksummedOutput out = ChecksummedOutput.create(storage, folder, name + WeightFiles.INDEX)) {
                out.write(ByteBuffer.wrap(Json.page(index())));
                written.add(out.finish());
            }
        }
        return List.copyOf(written);
    }

    @Override
    public void close() {
        if (current != null) {
            current.close();
        }
    }

    private SafetensorsWriter next() {
        closeCurrent();
        int index = first + written.size();
        if (index == end) {
            throw new IllegalStateException("Invalid length of %s: more bytes than declared".formatted(name));
        }
        List<TensorSpec> tensors = files.get(index);
        missing = tensors.stream().mapToLong(TensorSpec::bytes).sum();
        current = SafetensorsWriter.create(storage, folder, file(index), tensors);
        return current;
    }

    private SafetensorsWriter current() {
        if (current == null) {
            throw new IllegalStateException("No file of %s is open".formatted(name));
        }
        return current;
    }

    private void closeCurrent() {
        if (current != null) {
            written.add(current.finish());
            current = null;
        }
    }

    private String file(int index) {
        String stem = name.substring(0, name.length() - SUFFIX.length());
        return files.size() == 1 ? name : "%s-%05d-of-%05d%s".formatted(stem, index + 1, files.size(), SUFFIX);
    }

    private Map<String, Object> index() {
        Map<String, String> fileOfTensor = new TreeMap<>();
        long bytes = 0;
        for (int i = 0; i < files.size(); i++) {
            for (TensorSpec tensor : files.get(i)) {
                fileOfTensor.put(tensor.name(), new Path(file(i)).getName());
                bytes += tensor.bytes();
            }
        }
        return new TreeMap<>(Map.of("metadata", Map.of("total_size", bytes), "weight_map", fileOfTensor));
    }

    /** Returns the tensors of each file. Further tensors would only join the last file, or follow it. */
    public static List<List<TensorSpec>> split(List<TensorSpec> tensors, long largest) {
        List<List<TensorSpec>> files = new ArrayList<>();
        long bytes = largest;
        for (TensorSpec tensor : tensors) {
            if (files.isEmpty() || bytes + tensor.bytes() > largest) {
                files.add(new ArrayList<>());
                bytes = 0;
            }
            files.get(files.size() - 1).add(tensor);
            bytes += tensor.bytes();
        }
        return files;
    }
}
