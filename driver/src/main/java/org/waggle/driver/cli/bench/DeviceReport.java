package org.waggle.driver.cli.bench;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.OptionalInt;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.waggle.common.data.Precision;
import org.waggle.common.failure.Secrets;
import org.waggle.common.storage.Json;
import org.waggle.driver.spark.Versions;
import org.waggle.executor.engine.runtime.Libtorch;
import org.waggle.executor.engine.runtime.TorchRuntime;
import org.waggle.executor.host.natives.CudaDriver;
import org.waggle.executor.model.selftest.ModelOutcome;
import org.waggle.executor.model.selftest.SelfTest;

/**
 * The correctness and speed of a device, as JSON that is safe to publish. It has no host, user or model name, and its
 * error messages have no paths.
 */
public final class DeviceReport {
    private static final Path NVIDIA_DRIVER = Path.of("/proc/driver/nvidia/version");
    private static final Pattern DRIVER_VERSION = Pattern.compile("\\b\\d{3,}\\.\\d+(\\.\\d+)?\\b");

    /** Matches from a path's start to the punctuation that ends its clause, because paths may have spaces. */
    private static final Pattern PATH =
            Pattern.compile("(?<![\\w)])(?:\\w+:|~|\\.+)?/(?=\\S)(?:[^:;,'\"()]|[:;,]\\S)*");

    private final ObjectNode root = JsonNodeFactory.instance.objectNode();
    private final ArrayNode tests;
    private final ArrayNode timings;
    private final ArrayNode failures;

    /**
     * Starts a report with the versions and the device.
     *
     * @param waggle Waggle's version
     * @param gpu index of the GPU; empty for the CPU
     * @param parameters size of the model that is timed
     */
    public DeviceReport(String waggle, OptionalInt gpu, long parameters) {
        root.putObject("versions")
                .put("waggle", waggle)
                .put("pytorch", Libtorch.loadedBuild())
                .put("nvidia_driver", nvidiaDriver())
                .put("spark", Versions.current().spark())
                .put("java", Versions.current().java())
                .put("system", System.getProperty("os.name") + " " + System.getProperty("os.arch"));
        root.put("cpus", Runtime.getRuntime().availableProcessors());
        root.putNull("gpu");
        gpu.ifPresent(index -> describe(CudaDriver.gpus().get(index)));
        root.put("parameters", parameters);
        tests = root.putArray("self_tests");
        timings = root.putArray("timings");
        failures = root.putArray("failures");
    }

    private void describe(CudaDriver.Gpu gpu) {
        root.putObject("gpu")
                .put("name", gpu.name())
                .put("bytes", gpu.bytes())
                .put("compute_capability", "%d.%d".formatted(gpu.capability() / 10, gpu.capability() % 10))
                .put("cuda_graphs", TorchRuntime.instance().records())
                .put("tf32", !"0".equals(System.getenv(CudaDriver.TF32)));
    }

    private static String nvidiaDriver() {
        try {
            return DRIVER_VERSION
                    .matcher(Files.readString(NVIDIA_DRIVER))
                    .results()
                    .map(MatchResult::group)
                    .findFirst()
                    .orElse("unknown");
        } catch (IOException e) {
            return CudaDriver.isPresent() ? "unknown" : "none";
        }
    }

    /** Adds the self-test in one precision, and the details of its networks. */
    public void add(Precision precision, SelfTest test, List<ModelOutcome> models) {
        String name = precision.name().toLowerCase(Locale.ROOT);
        ArrayNode details = tests.addObject()
                .put("precision", name)
                .put("passed", test.passed())
                .put("summary", anonymous(test.summary()))
                .putArray("models");
        for (ModelOutcome outcome : models) {
            ObjectNode model = details.addObject().put("model", outcome.model());
            model.set("errors", Json.tree(outcome.errors()));
            model.set("bitwise_repeatable", Json.tree(outcome.repeatable()));
            model.put("failure", anonymous(outcome.failure()));
        }
        if (!test.passed()) {
            fail("%s self-test: %s".formatted(name, test.summary()));
        }
    }

    /** Adds a measurement. */
    public void add(BenchRow row) {
        timings.addObject().put("what", row.what()).put("value", row.value()).put("unit", row.unit());
    }

    /** Records that something did not work. */
    public void fail(String message) {
        failures.add(anonymous(message));
    }

    /** Returns whether no self-test and no measurement has failed. */
    public boolean passed() {
        return failures.isEmpty();
    }

    /** Returns the report so far, in UTF-8. */
    public byte[] json() {
        return Json.page(root);
    }

    static String anonymous(String message) {
        return PATH.matcher(Secrets.redact(message)).replaceAll("<path>");
    }
}
