package org.waggle.executor.engine.decoding;

import ai.djl.ndarray.types.DataType;
import ai.djl.pytorch.engine.PtNDArray;
import ai.djl.pytorch.engine.PtNDManager;
import ai.djl.pytorch.jni.IValue;
import java.util.Arrays;
import org.waggle.executor.engine.LaneTimer;
import org.waggle.executor.engine.Policy;
import org.waggle.executor.engine.runtime.Tensors;
import org.waggle.executor.engine.runtime.TorchArguments;

/** Measures a machine's limits: memory bandwidth, and the throughput of a policy's matrix multiplications alone. */
public final class EngineBench {
    private static final long COPIED = 1 << 26;

    private final GeneratingPolicy policy;
    private final LaneTimer timer;

    /** Measures a policy, which stays open, on the timer's lanes. */
    public EngineBench(Policy policy, LaneTimer timer) {
        this.policy = GeneratingPolicy.of(policy);
        this.timer = timer;
    }

    /** The memory layout of a matrix. */
    public enum Order {
        /** Row-major. */
        PLAIN,
        /** The layout that is fastest for oneDNN; falls back to {@link #PLAIN} where libtorch does not support it. */
        REORDERED
    }

    /**
     * Returns the matrix multiplication throughput in tokens per second, as {@link #products(Order, int, int)} measures
     * it, for the faster memory layout.
     */
    public double products(int rows, int scored) {
        return Arrays.stream(Order.values())
                .mapToDouble(order -> products(order, rows, scored))
                .max()
                .orElseThrow();
    }

    /**
     * Returns the tokens per second, over all lanes, of a forward pass's matrix multiplications alone.
     *
     * @param rows tokens of a lane that go through the layers at once
     * @param scored how many of them go through the LM head
     */
    public double products(Order order, int rows, int scored) {
        DecodingModel weights = policy.decodingModel();
        if (order == Order.PLAIN) {
            try (IValue plain = weights.withoutCopies()) {
                return products(plain, rows, scored);
            }
        }
        try {
            return products(weights.acquire(), rows, scored);
        } finally {
            weights.release();
        }
    }

    private double products(IValue weights, int rows, int scored) {
        try (IValue matrices = policy.decoding().matrices(weights)) {
            double seconds = timer.seconds(() -> {
                try (TorchArguments arguments = new TorchArguments()) {
                    policy.decode(
                            "products", arguments.shared(matrices).integer(rows).integer(scored));
                }
                await(policy.tensors().lmHead());
            });
            return timer.lanes() * rows / seconds;
        }
    }

    /** Returns the bytes read plus written per second by one memory copy. */
    public double memory() {
        try (PtNDManager scope = policy.scope()) {
            PtNDArray from = policy.onDevice(Tensors.empty(scope, DataType.FLOAT32, COPIED));
            PtNDArray to = policy.onDevice(Tensors.empty(scope, DataType.FLOAT32, COPIED));
            double seconds = new LaneTimer(1).seconds(() -> {
                try (TorchArguments arguments = new TorchArguments()) {
                    policy.decode("copy", arguments.tensor(to).source(from, to.getDevice()));
                }
                await(to);
            });
            return 2.0 * Float.BYTES * COPIED / seconds;
        }
    }

    /** Waits for the tensor's device, because GPU calls are asynchronous. */
    private void await(PtNDArray tensor) {
        try (TorchArguments arguments = new TorchArguments()) {
            policy.decode("wait", arguments.tensor(tensor));
        }
    }
}
