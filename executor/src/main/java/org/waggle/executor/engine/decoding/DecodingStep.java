package org.waggle.executor.engine.decoding;

import ai.djl.ndarray.types.DataType;
import ai.djl.pytorch.engine.PtNDArray;
import ai.djl.pytorch.engine.PtNDManager;
import ai.djl.pytorch.jni.IValue;
import java.nio.FloatBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.waggle.common.data.SamplingSettings;
import org.waggle.executor.engine.Padding;
import org.waggle.executor.engine.decoding.SessionModel.Fed;
import org.waggle.executor.engine.runtime.Tensors;
import org.waggle.executor.engine.runtime.TorchArguments;

/** Feeds one token and samples the next for each row of a session, in one TorchScript call or CUDA graph. */
final class DecodingStep implements AutoCloseable {
    private static final int FED = 5;
    private static final int DRAWN = 4;

    /** Graphs read a power of two of positions, and at least this many, so that a session needs few. */
    private static final int SHORTEST_GRAPH = 256;

    private final GeneratingPolicy policy;
    private final SessionModel model;
    private final SlotCache cache;
    private final Batching batching;
    private final SlotRules rules;
    private final PtNDManager manager;
    private final PtNDArray ends;
    private final PtNDArray none;
    private final StepGraphs graphs;
    private boolean usesGraphs;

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

        private List<SlotCache.Extent> extents() {
            return IntStream.range(0, keys.length)
                    .mapToObj(row -> new SlotCache.Extent(firstRow + row, Math.max(0, keys[row] - 1), keys[row]))
                    .toList();
        }

        /** Returns the cache positions in use, padded; 0 if there is nothing to feed. */
        private int used() {
            int longest = Arrays.stream(keys).max().orElse(0);
            return longest > 0 ? Padding.cache(longest) : 0;
        }
    }

    /** Creates the step of a session whose completions stop at the tokens in {@code ends}. */
    DecodingStep(
            GeneratingPolicy policy,
            SessionModel model,
            SlotCache cache,
            Batching batching,
            int[] ends,
            SlotRules rules) {
        this.policy = policy;
        this.model = model;
        this.cache = cache;
        this.batching = batching;
        this.rules = rules;
        this.manager = policy.scope();
        this.ends = policy.onDevice(Tensors.longs(manager, ends, ends.length));
        this.none = policy.onDevice(Tensors.longs(manager, new int[0], 0));
        this.graphs = new StepGraphs(policy);
        this.usesGraphs = StepGraphs.areAvailable(policy);
    }

    void avoidGraphs() {
        usesGraphs = false;
    }

    /** Allocates a decoding step's input tensor, {@link Order#feed}, without initializing it. */
    static PtNDArray feed(PtNDManager scope, int rows) {
        return Tensors.empty(scope, DataType.FLOAT32, FED, rows);
    }

    /** Runs a step; returns [4, rows]: token, sampling log-probability, policy log-probability, entropy. */
    PtNDArray run(Order order, PtNDManager scope) {
        PtNDArray out = Tensors.empty(scope, DataType.FLOAT32, DRAWN, order.rows());
        model.run(order::fed, weights -> {
            // The positions that images shift come from the host.
            boolean replays = usesGraphs && order.used() > 0 && model.isPlain(weights);
            int used = replays
                    ? Math.min(cache.capacity(), Math.max(SHORTEST_GRAPH, Integer.highestOneBit(2 * order.used() - 1)))
                    : order.used();
            StepGraphs.Buffers onHost =
                    new StepGraphs.Buffers(order.feed(), cache.stepTables(order.extents(), used, scope), out);
            StepGraphs.Step step = buffers -> {
                try (TorchArguments arguments = feeding(order, used, weights, buffers.tables(), scope)) {
                    return policy.decoding()
                            .step(sampling(order, arguments, scope)
                                    .tensor(buffers.feed())
                                    .tensor(buffers.out()));
                }
            };
            if (replays) {
                graphs.run(new StepGraphs.Kind(order.rows(), used, order.early(), order.settings()), onHost, step);
            } else {
                step.call(onHost);
            }
        });
        return out;
    }

    /** Feeds a step's tokens without sampling, and returns the logits, [rows, vocabulary]. */
    PtNDArray logits(Order order, PtNDManager scope) {
        return model.feed(order::fed, weights -> {
            Map<String, PtNDArray> tables = cache.stepTables(order.extents(), order.used(), scope);
            try (TorchArguments arguments = feeding(order, order.used(), weights, tables, scope)) {
                return policy.decoding().logits(arguments.tensor(order.feed()).integer(rules.vocabulary()), scope);
            }
        });
    }

    /** Like {@link #run(Order, PtNDManager)}, with a bias and rules for each row, [rows]. Never uses a CUDA graph. */
    PtNDArray run(Order order, List<SlotRules.Row> rows, PtNDManager scope) {
        PtNDArray out = Tensors.empty(scope, DataType.FLOAT32, DRAWN, order.rows());
        try (TorchArguments arguments = new TorchArguments()) {
            Guidance.addBiases(
                    rows.stream().map(SlotRules.Row::bias).toList(), arguments.tensor(logits(order, scope)), scope);
            Guidance.addRules(rows, rules.penalty(), arguments, scope);
            policy.decode(
                    "biased_step",
                    sampling(order, arguments, scope).tensor(order.feed()).tensor(out));
        }
        return out;
    }

    /** Returns the leading arguments of a call that feeds the step's tokens. */
    private TorchArguments feeding(
            Order order, int used, IValue weights, Map<String, PtNDArray> tables, PtNDManager scope) {
        return policy.decoding()
                .stepArguments(weights, cache.entriesFrom(order.firstRow(), scope), batching)
                .integer(used)
                .tensor(Tensors.longs(scope, order.runs(), 2, order.runs().length / 2))
                .dictionary(tables);
    }

    private TorchArguments sampling(Order order, TorchArguments arguments, PtNDManager scope) {
        arguments.tensor(order.early() ? ends : none);
        TokenFilter.of(order.settings(), rules.vocabulary()).addTo(arguments, scope);
        return arguments;
    }

    @Override
    public void close() {
        graphs.close();
        manager.close();
    }
}
