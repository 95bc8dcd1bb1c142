package org.waggle.executor.engine.runtime;

import ai.djl.Device;
import ai.djl.ndarray.types.Shape;
import ai.djl.pytorch.engine.PtNDArray;
import ai.djl.pytorch.engine.PtNDManager;
import ai.djl.pytorch.jni.JniUtils;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Gives each device its own {@link EngineThreads}, and lets a call pause those of all devices.
 *
 * <p>libtorch creates a cuBLAS handle for each thread and GPU on first use. That fails during the capture of a CUDA
 * graph, and writes to a map of workspaces that has no lock (PyTorch pull request 167248). So a GPU's thread creates
 * its handle before its first call, while no other call runs.
 */
final class DeviceThreads {
    private static final ThreadLocal<Boolean> IS_PREPARED = ThreadLocal.withInitial(() -> false);

    private final Map<Device, EngineThreads> byDevice = new ConcurrentHashMap<>();
    private final ReadWriteLock running = new ReentrantReadWriteLock(true);
    private final Consumer<Device> prepare;

    /** Takes what each thread of a GPU does first. */
    DeviceThreads(Consumer<Device> prepare) {
        this.prepare = prepare;
    }

    static DeviceThreads ofLibtorch() {
        return new DeviceThreads(DeviceThreads::createHandles);
    }

    /** Runs a call on a thread of its device, beside other calls. */
    <T> T run(Device device, Supplier<T> call) {
        return run(device, running.readLock(), call);
    }

    /** Runs a call once those on all devices have ended. Later calls wait for it. */
    <T> T runAlone(Device device, Supplier<T> call) {
        return run(device, running.writeLock(), call);
    }

    private <T> T run(Device device, Lock lock, Supplier<T> call) {
        return byDevice.computeIfAbsent(device, any -> new EngineThreads()).run(() -> {
            if (device.isGpu() && !IS_PREPARED.get()) {
                IS_PREPARED.set(holding(running.writeLock(), () -> {
                    prepare.accept(device);
                    return true;
                }));
            }
            return holding(lock, call);
        });
    }

    static <T> T holding(Lock lock, Supplier<T> call) {
        lock.lock();
        try {
            return call.get();
        } finally {
            lock.unlock();
        }
    }

    /** Multiplies on this thread, and on the one that autograd has for the GPU. */
    private static void createHandles(Device gpu) {
        try (PtNDManager scope = TorchRuntime.instance().manager(gpu)) {
            PtNDArray square = (PtNDArray) scope.ones(new Shape(2, 2));
            JniUtils.setGradMode(true);
            square.setRequiresGradient(true);
            JniUtils.backward(JniUtils.matmul(square, square), square, false, false);
        } finally {
            JniUtils.setGradMode(false);
        }
    }
}
