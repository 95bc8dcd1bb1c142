package org.waggle.executor.engine.decoding;

import ai.djl.ndarray.types.DataType;
import ai.djl.pytorch.engine.PtNDArray;
import ai.djl.pytorch.engine.PtNDManager;
import ai.djl.pytorch.jni.IValue;
import java.nio.FloatBuffer;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;
import org.waggle.common.data.Seed;
import org.waggle.executor.engine.runtime.Tensors;
import org.waggle.executor.engine.runtime.TorchArguments;

/**
 * Compares paged with plain attention, once for each GPU and shape of heads. Pages give FlashAttention sequences that
 * are out of order, overlap or are empty, which libtorch's source allows but its documentation does not promise.
 */
public final class PagingCheck {
    private static final int PAGE_TOKENS = 256;
    private static final int PAGES = 7;
    private static final int ROWS = 4;

    /** Scattered and shared pages, with padding, [rows, 4]. */
    private static final int[] TABLE = {5, 2, 6, 1, 5, 2, 3, 0, 4, 0, 0, 0, 0, 0, 0, 0};

    private static final int[] POSITIONS = {1023, 512, 140, 0};

    /** The first row starts within its first page. */
    private static final int WINDOW = 1000;

    /** Large queries give a few keys most of the weight, so that a wrong key shows. */
    private static final float QUERY_SCALE = 16;

    /** Eight roundings in bfloat16 of a value of at most 1. */
    private static final double TOLERANCE = 0x1p-5;

    /** A head size that FlashAttention takes on every GPU that has it. */
    private static final int USUAL_HEAD = 64;

    private static final Map<Heads, Boolean> AGREES = new ConcurrentHashMap<>();

    private PagingCheck() {}

    /** What selects FlashAttention's kernel: the GPU, the head size, and the query heads for each key. */
    private record Heads(int gpu, int size, int group) {}

    /**
     * Returns whether a policy's GPU has FlashAttention, and that reads pages correctly. Warns once if it does not read
     * them so.
     */
    static boolean passes(GeneratingPolicy policy) {
        int gpu = policy.settings().gpu().orElseThrow();
        return takesFlash(policy, USUAL_HEAD)
                && policy.decodingMemory().staticLayers().stream()
                        .map(layer -> new Heads(gpu, layer.headSize(), layer.heads() / layer.keyValueHeads()))
                        .allMatch(heads -> AGREES.computeIfAbsent(heads, any -> agrees(policy, heads)));
    }

    /** Returns whether a comparison on this GPU has found a mismatch. */
    public static boolean hasFailed(int gpu) {
        return AGREES.entrySet().stream().anyMatch(found -> found.getKey().gpu() == gpu && !found.getValue());
    }

    private static boolean agrees(GeneratingPolicy policy, Heads heads) {
        double error = takesFlash(policy, heads.size()) ? error(policy, heads) : 0;
        boolean agrees = error <= TOLERANCE;
        if (!agrees) {
            LoggerFactory.getLogger(PagingCheck.class)
                    .warn(
                            "The paged KV cache is disabled on GPU {}: its attention differs from plain attention by {} at head size {} (fewer sequences may fit at once; please send the file of waggle bench --report)",
                            heads.gpu(),
                            (float) error,
                            heads.size());
        }
        return agrees;
    }

    private static boolean takesFlash(GeneratingPolicy policy, int headSize) {
        try (PtNDManager scope = policy.scope();
                TorchArguments arguments = new TorchArguments();
                IValue takes = policy.decodedValue(
                        "takes_flash", arguments.integer(headSize).tensor(policy.onDevice(Tensors.doubles(scope))))) {
            return takes.toBoolean();
        }
    }

    private static double error(GeneratingPolicy policy, Heads heads) {
        long keyHeads = 2;
        try (PtNDManager scope = policy.scope();
                TorchArguments arguments = new TorchArguments()) {
            Stream.of(
                            random(scope, QUERY_SCALE, ROWS, keyHeads * heads.group(), heads.size()),
                            random(scope, 1, PAGES, PAGE_TOKENS, 2 * keyHeads * heads.size()),
                            Tensors.longs(scope, TABLE, ROWS, TABLE.length / ROWS),
                            Tensors.longs(scope, POSITIONS, ROWS))
                    .forEach(tensor -> arguments.tensor(policy.onDevice(tensor)));
            try (IValue error = policy.decodedValue("check_pages", arguments.integer(WINDOW))) {
                return error.toDouble();
            }
        }
    }

    private static PtNDArray random(PtNDManager scope, float scale, long... shape) {
        PtNDArray tensor = Tensors.empty(scope, DataType.FLOAT32, shape);
        FloatBuffer values = Tensors.floats(tensor);
        Seed seed = new Seed(values.capacity());
        IntStream.range(0, values.capacity())
                .forEach(i -> values.put(scale * (float) (2 * seed.at(i).uniform() - 1)));
        return tensor;
    }
}
