package org.waggle.executor.engine.decoding;

import ai.djl.ndarray.types.DataType;
import ai.djl.pytorch.engine.PtNDArray;
import ai.djl.pytorch.engine.PtNDManager;
import ai.djl.pytorch.jni.IValue;
import java.nio.FloatBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.spi.DecodingSession.Bias;
import org.waggle.executor.engine.Padding;
import org.waggle.executor.engine.decoding.SessionModel.Fed;
import org.waggle.executor.engine.runtime.Tensors;
import org.waggle.executor.engine.runtime.TorchArguments;

/**
 * Feeds one token and samples the next for each row of a session, in one TorchScript call.
 *
 * <p>With CUDA graphs, the first step of each kind runs eagerly, the second is captured, and later ones replay the
 * graph.
 */
final class DecodingStep implements AutoCloseable {
    private static final int FED = 5;
    private static final int DRAWN = 4;

    /** Lanes take turns to capture: they share one stream, and the allocator frees nothing during any capture. */
    private static final Object CAPTURING = new Object();

    private final GeneratingPolicy policy;
    private final SessionModel model;
    private final SlotCache cache;
    private final PtNDManager manager;
    private final PtNDArray ends;
    private final PtNDArray none;
    private final Map<Kind, Recording> recordings = new HashMap<>();

    /**
     * The inputs of a step.
     *
     * @param feed [5, rows]: token, position, whether to keep the last hidden state, whether EOS is suppressed, uniform
     *     random number
     * @param firstRow the row of the cache that the feed starts at
     * @param keys the keys that each row attends to, including that of its fed token; 0 if it has none to feed
     * @param runs see {@link KeyRuns}; empty unless the session is isolated
     * @param early whether any completion is still too short to end
     */
    record Order(PtNDArray feed, int firstRow, int[] keys, int[] runs, boolean early, SamplingSettings settings) {
        private int rows() {
            return (int) feed.getShape().get(1);
        }

        /** Returns the tokens to feed, in the order of their rows. */
        private List<Fed> fed() {
            FloatBuffer tokens = Tensors.floats(feed);
            return IntStream.range(0, keys.length)
                    .filter(row -> keys[row] > 0)
                    .mapToObj(row -> new Fed(firstRow + row, row, new int[] {(int) tokens.get(row)}, 0, 1))
                    .toList();
        }

        /** Returns the cache positions in use; 0 if there is nothing to feed. */
        private int used() {
            return Arrays.stream(keys).max().orElse(0);
        }
    }

    /** The parameters that are fixed in a captured CUDA graph. */
    private record Kind(int rows, boolean early, SamplingSettings settings) {}

    private record Recording(long number, PtNDArray places) {}

    /** Creates the step of a session whose completions stop at the tokens in {@code ends}. */
    DecodingStep(GeneratingPolicy policy, SessionModel model, SlotCache cache, int[] ends) {
        this.policy = policy;
        this.model = model;
        this.cache = cache;
        this.manager = policy.scope();
        this.ends = policy.onDevice(Tensors.longs(manager, ends, ends.length));
        this.none = policy.onDevice(Tensors.longs(manager, new int[0], 0));
    }

    /** Allocates a decoding step's input tensor, {@link Order#feed}, without initializing it. */
    static PtNDArray feed(PtNDManager scope, int rows) {
        return Tensors.empty(scope, DataType.FLOAT32, FED, rows);
    }

    /** Runs a step; returns [4, rows]: token, sampling log-probability, policy log-probability, entropy. */
    PtNDArray run(Order order, PtNDManager scope) {
        int rows = order.rows();
        PtNDArray out = Tensors.empty(scope, DataType.FLOAT32, DRAWN, rows);
        if (cache.form() != DecodingForm.RECORDED || order.used() == 0) {
            call(order, out, none, scope);
            return out;
        }
        int[] all = new int[rows];
        Arrays.fill(all, cache.capacity());
        Order whole = new Order(order.feed(), order.firstRow(), all, order.runs(), order.early(), order.settings());
        Kind kind = new Kind(rows, order.early(), order.settings());
        Recording recording = recordings.get(kind);
        if (recording != null && recording.number() != DecodingPath.NO_GRAPH) {
            try (TorchArguments arguments = new TorchArguments()) {
                arguments
                        .integer(recording.number())
                        .tensor(order.feed())
                        .tensor(out)
                        .tensor(recording.places());
                policy.decode("replay_step", arguments);
            }
        } else if (recording == null) {
            recordings.put(kind, new Recording(call(whole, out, none, scope), none));
        } else {
            recordings.put(kind, captured(whole, out, scope));
        }
        return out;
    }

    /** Feeds a step's tokens without sampling, and returns the logits, [rows, vocabulary]. */
    PtNDArray logits(Order order, PtNDManager scope) {
        return feed(order, scope, arguments -> policy.decoding().logits(arguments.tensor(order.feed()), scope));
    }

    /** Like {@link #run(Order, PtNDManager)}, with a logit bias for each row, [rows]. Never uses a CUDA graph. */
    PtNDArray run(Order order, List<Bias> biases, PtNDManager scope) {
        PtNDArray out = Tensors.empty(scope, DataType.FLOAT32, DRAWN, order.rows());
        try (TorchArguments arguments = new TorchArguments()) {
            Guidance.addBiases(biases, arguments.tensor(logits(order, scope)), scope);
            policy.decode("biased_step", sampling(order, arguments, out, scope));
        }
        return out;
    }

    private Recording captured(Order order, PtNDArray out, PtNDManager scope) {
        PtNDArray places = places(order.rows());
        synchronized (CAPTURING) {
            try (TorchArguments arguments = new TorchArguments()) {
                policy.engineScript().runAlone("prepare_capture", arguments.tensor(places));
                return new Recording(call(order, out, places, scope), places);
            } catch (RuntimeException e) {
                // A capture that stayed open, as after running out of memory, would make all later work fail.
                forget(DecodingPath.NO_GRAPH);
                throw e;
            }
        }
    }

    /** Frees a graph, and discards a capture that a failure has interrupted. */
    private void forget(long number) {
        try (TorchArguments arguments = new TorchArguments()) {
            policy.decode("forget_step", arguments.integer(number));
        }
    }

    private long call(Order order, PtNDArray out, PtNDArray places, PtNDManager scope) {
        return feed(order, scope, arguments -> policy.decoding().step(sampling(order, arguments, out, scope), places));
    }

    /** Runs a call that feeds the step's tokens, given its leading arguments. */
    private <T> T feed(Order order, PtNDManager scope, Function<TorchArguments, T> call) {
        return model.feed(order::fed, weights -> {
            try (TorchArguments arguments = feeding(order, weights, scope)) {
                return call.apply(arguments);
            }
        });
    }

    private TorchArguments feeding(Order order, IValue weights, PtNDManager scope) {
        int used = order.used() > 0 ? Padding.cache(order.used()) : 0;
        PtNDArray runs = Tensors.longs(scope, order.runs(), 2, order.runs().length / 2);
        List<PtNDArray> entries = cache.entriesFrom(order.firstRow(), scope);
        int[] keys = order.keys();
        int[] table = IntStream.range(0, keys.length)
                .filter(row -> keys[row] > 0)
                .flatMap(row -> IntStream.of(cache.feed(order.firstRow() + row, keys[row] - 1, keys[row])))
                .toArray();
        return policy.decoding()
                .stepArguments(weights, entries, cache.form(), used, runs, SlotCache.keyTable(table, scope));
    }

    private TorchArguments sampling(Order order, TorchArguments arguments, PtNDArray out, PtNDManager scope) {
        arguments.tensor(order.early() ? ends : none);
        TokenFilter.of(order.settings(), policy.shape().vocabulary()).addTo(arguments, scope);
        return arguments.tensor(order.feed()).tensor(out);
    }

    private PtNDArray places(int rows) {
        return policy.onDevice(Tensors.empty(manager, DataType.FLOAT32, FED + DRAWN, rows));
    }

    @Override
    public void close() {
        for (Recording recording : recordings.values()) {
            if (recording.number() != DecodingPath.NO_GRAPH) {
                forget(recording.number());
            }
        }
        manager.close();
    }
}
