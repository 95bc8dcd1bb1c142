package org.waggle.executor.engine.runtime;

import ai.djl.Device;
import ai.djl.pytorch.engine.PtNDArray;
import ai.djl.pytorch.engine.PtNDManager;
import ai.djl.pytorch.jni.IValue;
import java.util.HashMap;
import java.util.Map;
import org.waggle.common.failure.RunException;

/**
 * Tests the copies from one GPU to another before their first use. Some machines report peer access and deliver zeros
 * or garbage, usually because of their IOMMU or ACS settings (PyTorch issue 84803).
 *
 * <p>The test is also the pair's first copy, in which libtorch enables peer access. It marks the pair as enabled before
 * it is, and without a lock, so no other call runs meanwhile.
 */
public final class PeerCopies {
    /** Without NVSwitch, a GPU can have only eight peers. libtorch reports CUDA's error codes only as their texts. */
    private static final String TOO_MANY_PEERS = "peer mapping resources exhausted";

    private static final Map<Pair, Outcome> TESTED = new HashMap<>();

    private PeerCopies() {}

    /** What becomes of a direct copy. */
    public enum Outcome {
        ARRIVES,
        ARRIVES_WRONG,
        /** The driver cannot give the GPUs access to each other. */
        REFUSED
    }

    private record Pair(int from, int to) {}

    /** Returns whether a copy between two devices must go through host memory. */
    static boolean needsHost(Device from, Device to) {
        boolean crosses = from.isGpu() && to.isGpu() && !from.equals(to);
        return crosses && test(from.getDeviceId(), to.getDeviceId()) != Outcome.ARRIVES;
    }

    /**
     * Returns the outcome for two different GPUs, which a process tests once. A call of a script must not wait for
     * this.
     *
     * @throws RunException if a GPU fails, or has no memory left for the test
     */
    public static synchronized Outcome test(int from, int to) {
        return TESTED.computeIfAbsent(new Pair(from, to), PeerCopies::attempt);
    }

    private static Outcome attempt(Pair pair) {
        TorchRuntime runtime = TorchRuntime.instance();
        try (PtNDManager origin = runtime.manager(Device.gpu(pair.from()));
                PtNDManager target = runtime.manager(Device.gpu(pair.to()));
                TorchArguments arguments = new TorchArguments()) {
            arguments.tensor((PtNDArray) target.create(0f)).tensor((PtNDArray) origin.create(0f));
            try (IValue arrive = runtime.script().besideBackwardPasses().valueAlone("check_copies", arguments)) {
                return arrive.toBoolean() ? Outcome.ARRIVES : Outcome.ARRIVES_WRONG;
            }
        } catch (RunException e) {
            if (CudaErrors.reason(e).contains(TOO_MANY_PEERS)) {
                return Outcome.REFUSED;
            }
            throw e;
        }
    }
}
