package org.waggle.executor.engine.runtime;

import ai.djl.Device;
import ai.djl.engine.EngineException;
import ai.djl.ndarray.NDArray;
import ai.djl.ndarray.NDList;
import ai.djl.pytorch.engine.PtNDArray;
import ai.djl.pytorch.engine.PtNDManager;
import ai.djl.pytorch.engine.PtSymbolBlock;
import ai.djl.pytorch.jni.IValue;
import ai.djl.pytorch.jni.IValueUtils;
import ai.djl.pytorch.jni.JniUtils;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;

/**
 * A compiled script, through which all computation in libtorch goes.
 *
 * <p>The graph optimizer, the gradient mode and the thread count are thread-local in libtorch, and affect rounding. So
 * every call sets them on the {@link EngineThreads} thread that runs it.
 */
public final class TorchScript {
    private static final String METHOD = "module_method:";
    private static final DeviceThreads THREADS = DeviceThreads.ofLibtorch();
    private static final Determinism DETERMINISM = Determinism.ofLibtorch();

    private final PtSymbolBlock script;
    private final Determinism.Algorithms algorithms;
    private final Device device;

    public TorchScript(PtSymbolBlock script) {
        this(script, Determinism.Algorithms.DEFAULT, Device.cpu());
    }

    private TorchScript(PtSymbolBlock script, Determinism.Algorithms algorithms, Device device) {
        this.script = script;
        this.algorithms = algorithms;
        this.device = device;
    }

    /**
     * Returns the same script, with calls on a device's own threads. Whatever multiplies matrices on a GPU needs them.
     */
    public TorchScript on(Device other) {
        return other.equals(device) ? this : new TorchScript(script, algorithms, other);
    }

    /** Returns the same script, with calls that use libtorch's deterministic algorithms on a GPU. */
    public TorchScript deterministic() {
        return new TorchScript(script, Determinism.Algorithms.DETERMINISTIC, device);
    }

    /**
     * Returns the same script for calls whose results do not depend on that choice, such as copies and a language
     * model's forward pass. They run beside the backward passes of other lanes.
     */
    public TorchScript besideBackwardPasses() {
        return new TorchScript(script, Determinism.Algorithms.EITHER, device);
    }

    /** Calls a method of the script and discards the result. */
    public void run(int threads, String method, TorchArguments arguments) {
        value(threads, method, arguments).close();
    }

    /** Like {@link #run}, while no other call of this process runs on any device. */
    public void runAlone(String method, TorchArguments arguments) {
        valueAlone(method, arguments).close();
    }

    /** Like {@link #runAlone}; the caller closes what it returns. */
    IValue valueAlone(String method, TorchArguments arguments) {
        return guarded(method, () -> THREADS.runAlone(device, () -> invoke(1, method, arguments)));
    }

    /** Calls a method of the script without gradients; the caller closes what it returns. */
    public IValue value(int threads, String method, TorchArguments arguments) {
        return guarded(method, () -> THREADS.run(device, () -> invoke(threads, method, arguments)));
    }

    private IValue invoke(int threads, String method, TorchArguments arguments) {
        configure(threads);
        return IValueUtils.runMethod(script, method, arguments.values());
    }

    /** Calls a method of the script without gradients; the returned tensors belong to the manager. */
    public List<PtNDArray> tensors(int threads, String method, TorchArguments arguments, PtNDManager manager) {
        try (IValue result = value(threads, method, arguments)) {
            return result.isTensor() ? List.of(result.toTensor(manager)) : List.of(result.toTensorArray(manager));
        }
    }

    /**
     * Calls a method of the script with gradients recorded.
     *
     * @param inputs tensors in the order of the method's parameters; those with the same name ending in {@code []} go
     *     in as one list, and those named {@code argument.key} as one dictionary
     * @return tensors that belong to the manager; the graph lives as long as they do
     */
    public List<PtNDArray> withGradients(int threads, String method, NDList inputs, PtNDManager manager) {
        return named(threads, method, inputs, manager, true);
    }

    /** Like {@link #withGradients}, but records no gradients. */
    public List<PtNDArray> withoutGradients(int threads, String method, NDList inputs, PtNDManager manager) {
        return named(threads, method, inputs, manager, false);
    }

    /** Calls a script method that only creates a tensor view, on the caller's own thread. */
    public PtNDArray view(String method, TorchArguments arguments, PtNDManager manager) {
        JniUtils.setGraphExecutorOptimize(false);
        try (IValue result = IValueUtils.runMethod(script, method, arguments.values())) {
            return result.toTensor(manager);
        }
    }

    private List<PtNDArray> named(int threads, String method, NDList inputs, PtNDManager manager, boolean gradients) {
        try (NDArray marker = manager.create(0f)) {
            marker.setName(METHOD + method);
            NDList named = new NDList(inputs.size() + 1);
            named.add(marker);
            named.addAll(inputs);
            return guarded(
                    method,
                    () -> THREADS.run(device, () -> {
                        configure(threads);
                        JniUtils.setGradMode(gradients);
                        return IValueUtils.forward(script, named, true).stream()
                                .map(PtNDArray.class::cast)
                                .toList();
                    }));
        }
    }

    static void configure(int threads) {
        JniUtils.setGraphExecutorOptimize(false);
        JniUtils.setNumThreads(threads);
    }

    private <T> T guarded(String method, Supplier<T> call) {
        try {
            return DETERMINISM.with(algorithms, call);
        } catch (EngineException e) {
            throw CudaErrors.explain(e)
                    .or(() -> OutOfMemory.explain(e))
                    .orElseGet(() -> new RunException(
                            FailureKind.INTERNAL, "Cannot compute %s: %s".formatted(method, e.getMessage()), e));
        }
    }

    /** Compiles sources, given by file name, into a module that belongs to the owner. */
    public static PtSymbolBlock load(PtNDManager owner, Map<String, String> script) {
        Path archive = TorchArchive.packed(script);
        try {
            return JniUtils.loadModule(owner, archive, true, new String[0], new String[0], false);
        } finally {
            delete(archive);
        }
    }

    private static void delete(Path file) {
        try {
            Files.deleteIfExists(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Names tensors so that DJL passes them as one dictionary. */
    public static NDList dictionary(String argument, Map<String, PtNDArray> tensors) {
        tensors.forEach((key, tensor) -> tensor.setName(argument + "." + key));
        return new NDList(tensors.values().toArray(PtNDArray[]::new));
    }
}
