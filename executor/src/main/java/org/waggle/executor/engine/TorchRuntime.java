package org.waggle.executor.engine;

import ai.djl.Device;
import ai.djl.engine.Engine;
import ai.djl.engine.EngineException;
import ai.djl.pytorch.engine.PtEngine;
import ai.djl.pytorch.engine.PtNDManager;
import ai.djl.util.Platform;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.waggle.common.architecture.Script;
import org.waggle.common.data.Precision;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.OneLine;
import org.waggle.common.failure.RunException;
import org.waggle.executor.natives.CudaDriver;
import org.waggle.executor.natives.Offline;
import org.waggle.executor.natives.ProcessEnd;

/** Loads libtorch and compiles scripts, once for each JVM. */
final class TorchRuntime {
    /** Names libraries that DJL loads behind libtorch. */
    private static final String EXTENSION = "PYTORCH_EXTRA_LIBRARY_PATH";

    private static final String ONE_DNN = "onednn";
    private static final String RECORDING = "recording";

    /** Where Linux says what its processors can do. */
    private static final Path PROCESSORS = Path.of("/proc/cpuinfo");

    private static @Nullable TorchRuntime loaded;

    private final PtNDManager owner;
    private final Set<String> absent;
    private final TorchScript script;
    private final Map<Map.Entry<TorchArchive.Api, Script>, TorchScript> architectures = new ConcurrentHashMap<>();
    private final boolean records;
    private final boolean multipliesBfloat16;
    private final boolean packsFloat16;
    private final boolean hasAmx = hasAmx();

    private TorchRuntime(PtNDManager owner, Set<String> absent) {
        this.owner = owner;
        this.absent = absent;
        this.script = new TorchScript(TorchScript.load(owner, TorchArchive.script(absent)));
        this.records = !absent.contains(RECORDING);
        this.multipliesBfloat16 =
                !absent.contains(ONE_DNN) && succeeds("multiplies", FlatVector.number(Precision.BFLOAT16));
        this.packsFloat16 = succeeds("packs_float16", 16);
    }

    /**
     * The runtime of this JVM; the first call loads the native libraries and the script.
     *
     * @throws RunException if there are no native libraries for this platform
     */
    static synchronized TorchRuntime instance() {
        if (loaded == null) {
            loaded = load();
        }
        return loaded;
    }

    /** Returns the engine's own script, api.py. */
    TorchScript script() {
        return script;
    }

    /**
     * Returns an API for an architecture, which is compiled on first use.
     *
     * @throws RunException if the architecture's script does not compile
     */
    TorchScript script(TorchArchive.Api api, Script architecture) {
        return architectures.computeIfAbsent(Map.entry(api, architecture), any -> compile(api, architecture));
    }

    private TorchScript compile(TorchArchive.Api api, Script architecture) {
        try {
            return new TorchScript(TorchScript.load(owner, TorchArchive.script(api, architecture, absent)));
        } catch (EngineException | RunException e) {
            if (e instanceof RunException failure && failure.kind() == FailureKind.RESOURCE) {
                throw failure;
            }
            String reason = String.valueOf(e.getMessage())
                    .replace("code/__torch__/", "")
                    .replace(api.imported() + ".py", architecture.name());
            throw RunException.input("Cannot compile %s: %s", architecture.name(), reason);
        }
    }

    /** Whether this libtorch and processor can multiply float32 by float16 weights. */
    boolean packsFloat16() {
        return packsFloat16;
    }

    /** Whether this libtorch has the extension that records CUDA graphs. */
    boolean records() {
        return records;
    }

    /**
     * The type that values of a precision are held and computed in: the same, or float32 where the processor has no
     * instructions for it, or libtorch no oneDNN. There it multiplies bfloat16 one number after the other, seven times
     * slower.
     */
    Precision computed(Precision precision, Device device) {
        return device.isGpu() || precision == Precision.FLOAT32 || multipliesBfloat16 ? precision : Precision.FLOAT32;
    }

    /**
     * Whether, on the CPU, queries, keys and values go forward in float32 where other products are in bfloat16
     * (decision 0031). With AMX, Intel's instructions for matrices, log-probabilities are near enough without it, and
     * it would cost more.
     */
    boolean widensHeads() {
        return !hasAmx;
    }

    private static boolean hasAmx() {
        try {
            return Files.exists(PROCESSORS) && Files.readString(PROCESSORS).contains("amx_bf16");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** OneDNN and FBGEMM refuse to pack what the processor has no instructions for. */
    private boolean succeeds(String method, int argument) {
        try (TorchArguments arguments = new TorchArguments()) {
            script.run(1, method, arguments.integer(argument));
            return true;
        } catch (RunException e) {
            if (e.kind() != FailureKind.INTERNAL) {
                throw e;
            }
            return false;
        }
    }

    /** A new owner of native memory; closing it frees every tensor made with it. */
    PtNDManager manager(Device device) {
        return (PtNDManager) Engine.getEngine(PtEngine.ENGINE_NAME).newBaseManager(device);
    }

    /** Where this machine has libtorch. */
    static LibtorchSource source() {
        Offline.ensure();
        ClassLoader context = Thread.currentThread().getContextClassLoader();
        Platform platform = Platform.fromSystem("pytorch");
        return LibtorchSource.on(new LibtorchSource.Machine(
                variables(),
                context == null ? TorchRuntime.class.getClassLoader() : context,
                platform.getClassifier(),
                platform.getFlavor(),
                CudaDriver.isPresent()));
    }

    /** As DJL reads them: a property stands for a variable that isn't set. */
    private static Map<String, String> variables() {
        Map<String, String> variables = new HashMap<>();
        System.getProperties().stringPropertyNames().forEach(name -> variables.put(name, System.getProperty(name)));
        variables.putAll(System.getenv());
        return variables;
    }

    private static TorchRuntime load() {
        LibtorchSource source = source();
        // With a folder DJL would guess a flavour that it has no binding for, and take the version of whatever jar is
        // there.
        System.setProperty(LibtorchSource.FLAVOR, source.flavor());
        System.setProperty(LibtorchSource.VERSION, source.version());
        try {
            PtNDManager forever =
                    (PtNDManager) Engine.getEngine(PtEngine.ENGINE_NAME).newBaseManager(Device.cpu());
            ProcessEnd.withoutCleanUp();
            TorchScript.configure(1);
            return withAllOperators(forever);
        } catch (EngineException | LinkageError e) {
            throw new RunException(FailureKind.RESOURCE, missing(source, e), e);
        }
    }

    /** With all of the script that this libtorch knows the operators of. */
    private static TorchRuntime withAllOperators(PtNDManager owner) {
        if (variables().containsKey(EXTENSION)) {
            try {
                return new TorchRuntime(owner, Set.of());
            } catch (EngineException e) {
                LoggerFactory.getLogger(TorchRuntime.class)
                        .warn(
                                "CUDA graphs are disabled: {} lacks this version's operators (rebuild the extension;"
                                        + " see docs/gpu.md)",
                                EXTENSION);
            }
        }
        try {
            return new TorchRuntime(owner, Set.of(RECORDING));
        } catch (EngineException e) {
            return new TorchRuntime(owner, Set.of(RECORDING, ONE_DNN));
        }
    }

    private static String missing(LibtorchSource source, Throwable cause) {
        return "Cannot load libtorch %s (%s) from %s: %s (DJL unpacks into DJL_CACHE_DIR, which must be writable; else %s)"
                .formatted(
                        source.version(),
                        source.flavor(),
                        source.place(),
                        OneLine.ofRoot(cause),
                        LibtorchSource.remedy(
                                source.version(), Platform.fromSystem("pytorch").getClassifier()));
    }
}
