package org.waggle.executor.engine.decoding;

import ai.djl.Device;
import ai.djl.ndarray.types.DataType;
import ai.djl.ndarray.types.Shape;
import ai.djl.pytorch.engine.PtNDArray;
import ai.djl.pytorch.engine.PtNDManager;
import java.util.Arrays;
import java.util.Map;
import java.util.OptionalInt;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.waggle.executor.engine.TokenBatch;
import org.waggle.executor.engine.loaded.SparePool;
import org.waggle.executor.engine.runtime.Tensors;
import org.waggle.executor.engine.runtime.TorchRuntime;

/**
 * The activations that a policy's sessions have computed, found by their tokens (reuse.py). The CPU kernels give a
 * token the same activations in generation and training, so using them changes no result.
 *
 * <p>Rows are never freed or rewritten, and a row is found only after it has been written. Thread-safe.
 */
public final class RolloutActivations implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RolloutActivations.class);
    private static final SparePool<PtNDArray> SPARE =
            SparePool.of(values -> values.getManager().close());

    private final PtNDArray values;
    private final int capacity;
    private final TokenTree tree = new TokenTree();
    private int used;

    /** Takes the memory of a closed instance, or reserves some, whose pages the system provides as rows are written. */
    public RolloutActivations(int layers, int tokens, long width) {
        Shape shape = new Shape(tokens, layers + 1L, width);
        this.values = SPARE.take(
                shape,
                () -> Tensors.empty(TorchRuntime.instance().manager(Device.cpu()), DataType.FLOAT32, shape.getShape()));
        this.capacity = tokens;
    }

    /** Returns the script's extras with which a batch skips its forward pass; empty unless all its tokens are here. */
    public Map<String, PtNDArray> extras(TokenBatch batch, PtNDManager scope) {
        int[] rows = rows(batch);
        long missing =
                Arrays.stream(rows).filter(row -> row == TokenTree.ABSENT).count();
        if (missing > 0) {
            LOG.debug("Computing {} tokens again: generation did not keep {} of them", rows.length, missing);
            return Map.of();
        }
        LOG.debug("Reusing the activations of {} tokens", rows.length);
        return Map.of("reused", values, "reused_rows", Tensors.longs(scope, rows, rows.length));
    }

    private synchronized int[] rows(TokenBatch batch) {
        int[] previous = batch.previous();
        int[] rows = new int[previous.length];
        for (int i = 0; i < rows.length; i++) {
            rows[i] = tree.child(previous[i] < 0 ? TokenTree.ROOT : rows[previous[i]], batch.id(i));
        }
        return rows;
    }

    /** Returns the tensor, [tokens, layers + 1, width]. */
    PtNDArray values() {
        return values;
    }

    /** Returns the first of {@code count} new consecutive rows; empty if too few are left. */
    synchronized OptionalInt reserve(int count) {
        if (count > capacity - used) {
            return OptionalInt.empty();
        }
        used += count;
        return OptionalInt.of(used - count);
    }

    /** See {@link TokenTree#find}. */
    synchronized int find(int parent, int[] tokens) {
        return tree.find(parent, tokens);
    }

    /** Makes rows that have been written available; see {@link TokenTree#add}. */
    synchronized int add(int parent, int[] tokens, int firstRow) {
        return tree.add(parent, tokens, firstRow);
    }

    /** Passes the memory on. Call it once, when no session or batch uses the rows. */
    @Override
    public void close() {
        SPARE.giveBack(values.getShape(), values);
    }
}
