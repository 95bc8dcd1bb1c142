package org.waggle.executor.engine.decoding;

import ai.djl.pytorch.engine.PtNDArray;
import ai.djl.pytorch.engine.PtNDManager;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.recipe.Offload;
import org.waggle.executor.engine.runtime.TorchArguments;
import org.waggle.executor.engine.runtime.TorchRuntime;

/**
 * The CUDA graphs of a session's steps. The first step of each kind runs eagerly, the second is captured, and all but
 * the first replay.
 */
final class StepGraphs implements AutoCloseable {
    private static final long NO_GRAPH = -1;

    /** Lanes take turns to capture: they share one stream, and the allocator frees nothing during any capture. */
    private static final Object CAPTURING = new Object();

    private final GeneratingPolicy policy;
    private final PtNDManager manager;
    private final Set<Kind> seen = new HashSet<>();
    private final Map<Kind, Graph> graphs = new HashMap<>();

    /**
     * What is fixed in a graph.
     *
     * @param used the positions that attention may read
     */
    record Kind(int rows, int used, boolean early, SamplingSettings settings) {
        /** Drops the limits and stop strings, which differ between turns and which no kernel reads. */
        Kind {
            settings =
                    new SamplingSettings(settings.temperature(), settings.topK(), settings.topP(), settings.minP(), 1);
        }
    }

    /** What changes from one replay to the next. */
    record Buffers(PtNDArray feed, Map<String, PtNDArray> tables, PtNDArray out) {
        private List<PtNDArray> all() {
            return Stream.concat(new TreeMap<>(tables).values().stream(), Stream.of(feed, out))
                    .toList();
        }

        private Buffers map(UnaryOperator<PtNDArray> twin) {
            Map<String, PtNDArray> twins = new TreeMap<>(tables);
            twins.replaceAll((name, table) -> twin.apply(table));
            return new Buffers(twin.apply(feed), twins, twin.apply(out));
        }
    }

    /** A call of the script's {@code step}. */
    interface Step {
        /** Runs the step or, if the buffers are on the GPU, captures it and returns the graph's number. */
        long call(Buffers buffers);
    }

    private record Graph(long number, Buffers onGpu) {}

    StepGraphs(GeneratingPolicy policy) {
        this.policy = policy;
        this.manager = policy.scope();
    }

    /** Returns whether a policy's steps can be captured. An offloaded base would have to be uploaded in each. */
    static boolean areAvailable(GeneratingPolicy policy) {
        return policy.settings().gpu().isPresent()
                && policy.settings().offload() != Offload.BASE
                && TorchRuntime.instance().records()
                && policy.decodingMemory().isStatic();
    }

    /** Runs a step, and leaves its result in {@code onHost}. */
    void run(Kind kind, Buffers onHost, Step step) {
        if (seen.add(kind)) {
            step.call(onHost);
            return;
        }
        Graph graph = graphs.computeIfAbsent(kind, any -> capture(onHost.map(this::onGpu), step));
        try (TorchArguments arguments = new TorchArguments()) {
            policy.decode(
                    "replay_step",
                    arguments
                            .integer(graph.number())
                            .list(onHost.all())
                            .list(graph.onGpu().all()));
        }
    }

    private PtNDArray onGpu(PtNDArray tensor) {
        return manager.create(tensor.getShape(), tensor.getDataType());
    }

    private Graph capture(Buffers onGpu, Step step) {
        synchronized (CAPTURING) {
            try (TorchArguments arguments = new TorchArguments()) {
                policy.engineScript().runAlone("prepare_capture", arguments.tensor(onGpu.out()));
                return new Graph(step.call(onGpu), onGpu);
            } catch (RuntimeException e) {
                // A capture that stayed open, as after running out of memory, would make all later work fail.
                forget(NO_GRAPH);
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

    @Override
    public void close() {
        graphs.values().forEach(graph -> forget(graph.number()));
        manager.close();
    }
}
