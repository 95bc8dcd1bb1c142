package org.waggle.executor.model.fourbit;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.waggle.common.architecture.ConfigNode;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.Quantization;
import org.waggle.common.storage.Json;
import org.waggle.common.weights.Dtype;
import org.waggle.common.weights.TensorSpec;
import org.waggle.common.weights.WeightFiles;
import org.waggle.executor.engine.FourBitMatrix;

/**
 * A matrix that bitsandbytes saved in NF4 or FP4. The tensor with the matrix's name holds the 4-bit codes, in the dtype
 * set by {@code bnb_4bit_quant_storage}. Auxiliary tensors, named with suffixes, hold the scales, and the shape as
 * JSON. The static methods also know the experts that are stored as an {@link Mxfp4Tensor}.
 */
public final class PackedTensor {
    private static final String STATE = ".quant_state.bitsandbytes__";
    private static final String SCALES = ".absmax";
    private static final String NESTED_SCALES = ".nested_absmax";
    private static final String NESTED_LEVELS = ".nested_quant_map";
    private static final List<String> SUFFIXES = List.of(SCALES, ".quant_map", NESTED_SCALES, NESTED_LEVELS);
    private static final int BYTE_VALUES = 256;
    private static final int LARGEST_STATE_BYTES = 1 << 16;

    private final WeightFiles files;
    private final String name;
    private final ConfigNode state;

    /**
     * Reads the description of a tensor that {@link #isPacked}.
     *
     * @throws RunException if a part is missing or has the wrong size
     */
    PackedTensor(WeightFiles files, String name) {
        this.files = files;
        this.name = name;
        this.state = state(files, stateName(name, format(files, name).orElseThrow()));
        validate();
    }

    /** Returns whether the files hold a tensor in 4 bits. */
    public static boolean isPacked(WeightFiles files, String name) {
        return format(files, name).isPresent();
    }

    /** Returns the format in which the files hold a tensor; empty if it is not packed. */
    public static Optional<Quantization> format(WeightFiles files, String name) {
        return Quantization.BITSANDBYTES.stream()
                .filter(format -> files.has(stateName(name, format)))
                .findFirst()
                .or(() -> Mxfp4Tensor.of(files, name).map(any -> Quantization.MXFP4));
    }

    private static String stateName(String name, Quantization format) {
        return name + STATE + format.key();
    }

    /**
     * Returns the names of the tensors in the files, except the auxiliary tensors that hold the scales and quantization
     * state of packed matrices, or of those in FP8.
     */
    public static Set<String> names(WeightFiles files) {
        Set<String> names = new TreeSet<>(files.names());
        for (String name : List.copyOf(names)) {
            format(files, name).ifPresent(format -> {
                names.remove(stateName(name, format));
                SUFFIXES.forEach(suffix -> names.remove(name + suffix));
            });
            if (name.endsWith(".weight") && names.remove(name + WeightFiles.FP8_SCALE)) {
                names.remove(name.replaceFirst("weight$", "activation_scale"));
            }
        }
        Mxfp4Tensor.joinNames(names);
        return names;
    }

    /**
     * As {@link WeightFiles#spec}, but reports a packed tensor with its dtype before quantization and the shape
     * [outputs, inputs].
     */
    public static TensorSpec spec(WeightFiles files, String name) {
        return Mxfp4Tensor.of(files, name)
                .map(Mxfp4Tensor::unpacked)
                .orElseGet(() -> isPacked(files, name) ? new PackedTensor(files, name).unpacked() : files.spec(name));
    }

    private TensorSpec unpacked() {
        List<Integer> shape = state.integers("shape");
        if (shape.size() != 2 || Collections.min(shape) < 1) {
            throw state.invalid("shape", "that of a matrix");
        }
        Dtype dtype = switch (state.oneOf("dtype", "float32", "bfloat16", "float16")) {
            case "bfloat16" -> Dtype.BF16;
            case "float16" -> Dtype.F16;
            default -> Dtype.F32;
        };
        return new TensorSpec(name, dtype, shape.get(0), shape.get(1));
    }

    /** Fills a matrix with the values from index {@code first} on, which is a multiple of 64. */
    void read(long first, FourBitMatrix target) {
        files.readBytes(name, first / 2, ByteBuffer.wrap(target.codes(), 0, (int) blocks(target.size(), 2)));
        int block = state.size("blocksize");
        long begin = first / block;
        float[] stored = scales(begin, (int) (blocks(first + target.size(), block) - begin));
        float[] scales = target.scales();
        for (int i = 0; i < scales.length; i++) {
            scales[i] = stored[(int) ((first + (long) i * FourBitMatrix.BLOCK) / block - begin)];
        }
    }

    /**
     * Reads the scales of {@code count} blocks. With double quantization, each is stored as a byte that indexes a
     * table, and is restored with a second-level scale and an offset.
     */
    private float[] scales(long first, int count) {
        if (!isNested()) {
            return floats(SCALES, first, count);
        }
        byte[] codes = new byte[count];
        files.readBytes(name + SCALES, first, ByteBuffer.wrap(codes));
        int block = state.size("nested_blocksize");
        float offset = (float) state.number("nested_offset");
        float[] levels = floats(NESTED_LEVELS, 0, BYTE_VALUES);
        float[] outer = floats(NESTED_SCALES, 0, (int) blocks(first + count, block));
        float[] scales = new float[count];
        for (int i = 0; i < count; i++) {
            scales[i] = levels[Byte.toUnsignedInt(codes[i])] * outer[(int) ((first + i) / block)] + offset;
        }
        return scales;
    }

    private boolean isNested() {
        return state.has("nested_offset");
    }

    private float[] floats(String suffix, long first, int count) {
        float[] values = new float[count];
        files.read(name + suffix, first, values, 0, count);
        return values;
    }

    private void validate() {
        long[] shape = unpacked().shape();
        long size = shape[0] * shape[1];
        int block = state.size("blocksize");
        if (block % FourBitMatrix.BLOCK != 0) {
            throw state.invalid(
                    "blocksize", "a multiple of 64; use the unquantized model with quantization nf4 or fp4");
        }
        TensorSpec codes = files.storedSpec(name);
        requireCount(codes, blocks(size, 2 * codes.dtype().bytes()));
        long scales = blocks(size, block);
        if (isNested()) {
            requireBytes(files.storedSpec(name + SCALES), scales);
            requireCount(files.spec(name + NESTED_SCALES), blocks(scales, state.size("nested_blocksize")));
            requireCount(files.spec(name + NESTED_LEVELS), BYTE_VALUES);
        } else {
            requireCount(files.spec(name + SCALES), scales);
        }
    }

    private void requireCount(TensorSpec tensor, long count) {
        requireBytes(tensor, count * tensor.dtype().bytes());
    }

    private void requireBytes(TensorSpec tensor, long bytes) {
        if (tensor.bytes() != bytes) {
            throw RunException.input(
                    "Cannot read %s: %s has %d bytes (must be %d according to its quant_state)",
                    files.pathOf(tensor.name()), tensor.name(), tensor.bytes(), bytes);
        }
    }

    private static long blocks(long count, int block) {
        return (count + block - 1) / block;
    }

    private static ConfigNode state(WeightFiles files, String name) {
        String where = "%s in %s".formatted(name, files.pathOf(name));
        byte[] json = new byte
                [(int) Math.min(LARGEST_STATE_BYTES, files.storedSpec(name).bytes())];
        files.readBytes(name, 0, ByteBuffer.wrap(json));
        try {
            return new ConfigNode(Json.parse(json), where);
        } catch (IOException e) {
            throw RunException.input("Cannot read %s: not JSON", where);
        }
    }
}
