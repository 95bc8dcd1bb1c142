package org.waggle.common.weights;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.LongStream;
import org.apache.hadoop.fs.Path;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.Json;
import org.waggle.common.storage.LruCache;
import org.waggle.common.storage.Storage;

/**
 * Reads weights in Hugging Face layout: one file, such as {@code model.safetensors}, or shards with an index. Values
 * are converted losslessly to float32 through a 1 MiB buffer, whatever the file size. Reads are thread-safe.
 *
 * <p>{@link #spec}, {@link #read} and {@link #region} also take the name of a {@link StackedMatrix}. The first two
 * dequantize a matrix that {@link #isFp8}.
 */
public final class WeightFiles implements Closeable {
    /** Name of the file with a model's weights. */
    public static final String MODEL = "model.safetensors";

    /** Name of the file with an adapter's weights. */
    public static final String ADAPTER = "adapter_model.safetensors";

    /**
     * Path of the file with a critic's value head. It is in a subfolder, because vLLM loads every safetensors file in a
     * model folder that has no index.
     */
    public static final String CRITIC = "critic/critic.safetensors";

    /** The suffix that turns a weight file's name into that of its shard index. */
    public static final String INDEX = ".index.json";

    /** The suffix that turns the name of a matrix in FP8 into that of the number which multiplies it. */
    public static final String FP8_SCALE = "_scale_inv";

    private static final String WEIGHT_MAP = "weight_map";
    private static final int COMPARED = 1 << 20;
    private static final int CHUNK_BYTES = 1 << 20;
    private static final long LARGEST_INDEX_BYTES = 1 << 25;
    private static final long KEPT_INDEX_BYTES = 1 << 18;
    private static final LruCache<List<?>, JsonNode> LARGE_INDEX = new LruCache<>(1);

    private final Storage storage;
    private final Path single;
    private final Optional<JsonNode> fileOfTensor;
    private final Map<String, SafetensorsFile> open = new ConcurrentHashMap<>();

    private WeightFiles(Storage storage, Path single, Optional<JsonNode> fileOfTensor) {
        this.storage = storage;
        this.single = single;
        this.fileOfTensor = fileOfTensor;
    }

    /**
     * Opens weights. Their files are opened lazily.
     *
     * @param single the unsharded file; if it is missing, its shard index is used. For an index with another name, such
     *     as a variant's, pass the index's path.
     * @throws RunException if the index is damaged; missing weights fail on first access
     */
    public static WeightFiles open(Storage storage, Path single) {
        Path index = index(single);
        boolean several = (index.equals(single) || !storage.exists(single)) && storage.exists(index);
        return new WeightFiles(storage, single, several ? Optional.of(weightMap(storage, index)) : Optional.empty());
    }

    /** True if {@link #open} would find a file or an index. */
    public static boolean exist(Storage storage, Path single) {
        return storage.exists(single) || storage.exists(index(single));
    }

    /**
     * Type and shape of a tensor. One that {@link #isFp8} counts as BF16.
     *
     * @throws RunException if there is no such tensor, or its type isn't F32, BF16 or F16
     */
    public TensorSpec spec(String tensor) {
        TensorSpec stored = entry(tensor).spec();
        return isFp8(tensor) ? new TensorSpec(stored.name(), Dtype.BF16, stored.shape()) : stored;
    }

    /** True if a matrix is stored in E4M3 with a scale, as transformers stores FP8. */
    public boolean isFp8(String tensor) {
        return has(tensor + FP8_SCALE) && storedSpec(tensor).dtype() == Dtype.F8_E4M3;
    }

    /** As {@link #spec}, for a tensor of any type. */
    public TensorSpec storedSpec(String tensor) {
        return file(tensor).entry(tensor).spec();
    }

    /** Writes the bytes of a tensor of any type, unchanged. */
    public void copy(String tensor, WeightFilesWriter target) {
        SafetensorsFile file = file(tensor);
        SafetensorsFile.Entry entry = file.entry(tensor);
        ByteBuffer chunk =
                ByteBuffer.allocate((int) Math.min(CHUNK_BYTES, entry.spec().bytes()));
        for (long at = entry.begin(); at < entry.end(); at += CHUNK_BYTES) {
            file.read(at, chunk.clear().limit((int) Math.min(CHUNK_BYTES, entry.end() - at)));
            target.write(chunk.flip());
        }
    }

    /** Fills the rest of a buffer with the bytes of a tensor of any type, from its byte {@code first} on. */
    public void readBytes(String tensor, long first, ByteBuffer target) {
        SafetensorsFile file = file(tensor);
        file.read(file.entry(tensor).begin() + first, target);
    }

    /** Returns the file that holds a tensor. */
    public Path pathOf(String tensor) {
        return path(name(tensor));
    }

    /** Names of all tensors. */
    public Set<String> names() {
        Set<String> names = new TreeSet<>();
        fileOfTensor.ifPresentOrElse(
                files -> files.fieldNames().forEachRemaining(names::add),
                () -> names.addAll(opened(single.getName()).entries().keySet()));
        return names;
    }

    /** Returns the names of the weight files, whether or not they exist. */
    public List<String> fileNames() {
        return fileOfTensor.isEmpty()
                ? List.of(single.getName())
                : names().stream().map(this::name).distinct().sorted().toList();
    }

    /** Returns the path, size and modification time of each file, for detecting that the weights were replaced. */
    public List<String> versions() {
        return fileNames().stream()
                .map(this::path)
                .map(file -> "%s %d %s".formatted(file, storage.length(file), storage.writtenMillis(file)))
                .toList();
    }

    /**
     * Returns a floating-point tensor's location for memory mapping; empty unless the file is local and the tensor is
     * aligned, and not in FP8.
     */
    public Optional<FileRegion> region(String tensor) {
        return isFp8(tensor) ? Optional.empty() : file(holder(tensor)).region(entry(tensor));
    }

    /** True if there is such a tensor. */
    public boolean has(String tensor) {
        return fileOfTensor
                .map(files -> files.has(tensor))
                .orElseGet(() -> file(tensor).entries().containsKey(tensor));
    }

    /** True if two tensors have the same shape and values. */
    public boolean areEqual(String one, String other) {
        TensorSpec spec = spec(one);
        if (!Arrays.equals(spec.shape(), spec(other).shape())) {
            return false;
        }
        long count = Arrays.stream(spec.shape()).reduce(1, (all, side) -> all * side);
        return LongStream.rangeClosed(0, (count - 1) / COMPARED)
                .allMatch(part -> Arrays.equals(part(one, part, count), part(other, part, count)));
    }

    private float[] part(String tensor, long part, long count) {
        float[] values = new float[(int) Math.min(COMPARED, count - part * COMPARED)];
        read(tensor, part * COMPARED, values, 0, values.length);
        return values;
    }

    /**
     * Reads a contiguous range of a tensor's values.
     *
     * @param first row-major index of the first value
     * @param target filled from index {@code from} to {@code to}, exclusive
     */
    public void read(String tensor, long first, float[] target, int from, int to) {
        SafetensorsFile file = file(holder(tensor));
        SafetensorsFile.Entry entry = entry(tensor);
        int width = entry.spec().dtype().bytes();
        int max = CHUNK_BYTES / width;
        ByteBuffer chunk = ByteBuffer.allocate(Math.min(max, to - from) * width);
        for (int at = from; at < to; at += max) {
            chunk.clear().limit(Math.min(max, to - at) * width);
            file.read(entry.begin() + (first + at - from) * width, chunk);
            Widening.widen(entry.spec().dtype(), chunk.flip(), target, at);
        }
        if (isFp8(tensor)) {
            float scale = scale(tensor + FP8_SCALE);
            for (int at = from; at < to; at++) {
                target[at] *= scale;
            }
        }
    }

    private float scale(String tensor) {
        long[] shape = spec(tensor).shape();
        if (LongStream.of(shape).anyMatch(extent -> extent != 1)) {
            throw RunException.input(
                    "Cannot read %s: %s has shape %s (must be one number; FP8 in blocks is unsupported)",
                    pathOf(tensor), tensor, Arrays.toString(shape));
        }
        return part(tensor, 0, 1)[0];
    }

    @Override
    public void close() {
        open.values().forEach(SafetensorsFile::close);
    }

    private SafetensorsFile.Entry entry(String tensor) {
        String holder = holder(tensor);
        SafetensorsFile.Entry entry = file(holder).entry(holder);
        if (!Widening.isExact(entry.spec().dtype()) && !isFp8(tensor)) {
            throw RunException.input(
                    "Cannot read %s: %s is %s (supported: F32, BF16, F16)",
                    pathOf(holder), holder, entry.spec().dtype());
        }
        return stacked(tensor)
                .map(matrix -> matrix.within(entry, pathOf(holder)))
                .orElse(entry);
    }

    /** Returns the name of the stored tensor that has a tensor's values: its own, or its stack's. */
    private String holder(String tensor) {
        return stacked(tensor).map(StackedMatrix::stack).orElse(tensor);
    }

    private Optional<StackedMatrix> stacked(String tensor) {
        return has(tensor) ? Optional.empty() : StackedMatrix.of(tensor).filter(matrix -> has(matrix.stack()));
    }

    private SafetensorsFile file(String tensor) {
        return opened(name(tensor));
    }

    private SafetensorsFile opened(String file) {
        return open.computeIfAbsent(file, name -> SafetensorsFile.open(storage, path(name)));
    }

    private Path path(String name) {
        return new Path(single.getParent(), name);
    }

    private String name(String tensor) {
        return fileOfTensor.map(files -> indexed(files, tensor)).orElse(single.getName());
    }

    private String indexed(JsonNode files, String tensor) {
        Path index = index(single);
        if (!files.has(tensor)) {
            throw RunException.input("Cannot read %s: it has no tensor %s", index, tensor);
        }
        String name = files.path(tensor).asText();
        if (!name.endsWith(".safetensors") || !name.matches("[\\w.-]+")) {
            throw RunException.input(
                    "Cannot read %s: %s is stored in '%s' (must be a safetensors file in the same folder)",
                    index, tensor, name);
        }
        return name;
    }

    private static Path index(Path single) {
        return single.getName().endsWith(".json") ? single : single.suffix(INDEX);
    }

    private static JsonNode weightMap(Storage storage, Path index) {
        long bytes = storage.length(index);
        if (bytes > LARGEST_INDEX_BYTES) {
            throw RunException.input(
                    "Cannot read %s: it has %d bytes (must be at most %d)", index, bytes, LARGEST_INDEX_BYTES);
        }
        return bytes < KEPT_INDEX_BYTES
                ? parsedMap(storage, index)
                : LARGE_INDEX.of(List.of(index, bytes, storage.writtenMillis(index)), () -> parsedMap(storage, index));
    }

    private static JsonNode parsedMap(Storage storage, Path index) {
        try {
            JsonNode map = Json.parse(storage.read(index)).path(WEIGHT_MAP);
            if (map.isObject()) {
                return map;
            }
        } catch (IOException e) {
            throw RunException.input("Cannot read %s: not JSON", index);
        }
        throw RunException.input("Cannot read %s: it has no %s", index, WEIGHT_MAP);
    }
}
