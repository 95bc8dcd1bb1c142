package org.waggle.driver.doctor;

import java.io.Serializable;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.hadoop.fs.Path;
import org.apache.spark.SparkEnv;
import org.waggle.common.failure.OneLine;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.SerializableStorage;
import org.waggle.common.storage.Storage;
import org.waggle.driver.memory.Hardware;
import org.waggle.driver.spark.TaskGpus;
import org.waggle.driver.spark.Versions;
import org.waggle.executor.engine.Libtorch;
import org.waggle.executor.natives.CudaDriver;

/**
 * What one JVM of a run says of itself; the driver and every executor are asked.
 *
 * @param java version of Java
 * @param versions versions of Spark, Scala and Java
 * @param arrow version of Arrow
 * @param torch the libtorch that it loaded; empty if it couldn't
 * @param torchFailure why it couldn't; empty if it could
 * @param torchGpus GPUs that libtorch can compute on
 * @param driverGpus what NVIDIA's driver tells of the machine's GPUs
 * @param sparkGpus addresses of the GPUs that Spark gave the task that asked
 * @param clockMillis its clock, milliseconds since 1970
 * @param folderFailure what went wrong in the run's folder; empty if nothing
 * @param heapBytes largest heap of the JVM
 * @param memoryBytes memory of the machine or container
 */
record Machine(
        String java,
        Versions versions,
        String arrow,
        String torch,
        String torchFailure,
        int torchGpus,
        List<CudaDriver.Gpu> driverGpus,
        List<String> sparkGpus,
        long clockMillis,
        String folderFailure,
        long heapBytes,
        long memoryBytes)
        implements Serializable {
    private static final Pattern VERSION = Pattern.compile("-([0-9][0-9.]*)\\.jar");

    /** Looks at this JVM, and tries a folder from it. */
    static Machine here(Round round) {
        String torch = "";
        String failure = "";
        int gpus = 0;
        try {
            Libtorch loaded = Libtorch.loaded();
            torch = "%s %s, from %s%s"
                    .formatted(
                            loaded.version(),
                            loaded.flavor(),
                            loaded.place(),
                            loaded.bfloat16() ? "" : ", bfloat16 computed in float32");
            gpus = loaded.gpus();
        } catch (RunException | LinkageError e) {
            failure = Probe.reason(e);
        }
        return new Machine(
                Runtime.version().toString(),
                Versions.current(),
                jarVersion(VectorSchemaRoot.class),
                torch,
                failure,
                gpus,
                CudaDriver.gpus(),
                TaskGpus.addresses(),
                System.currentTimeMillis(),
                round.trip(),
                Runtime.getRuntime().maxMemory(),
                Hardware.here(0).machine());
    }

    /** Returns whether libtorch sees every GPU that Spark assigned. */
    boolean seesAssignedGpus() {
        return IntStream.range(0, torchGpus).mapToObj(String::valueOf).toList().containsAll(sparkGpus);
    }

    /** Arrow tells its version only in the name of its jar. */
    private static String jarVersion(Class<?> type) {
        URL jar = type.getProtectionDomain().getCodeSource().getLocation();
        Matcher matcher = VERSION.matcher(jar.toString());
        return matcher.find() ? matcher.group(1) : "unknown";
    }

    /**
     * A folder where everyone reads what the driver wrote, and leaves a file of its own.
     *
     * @param configuration Hadoop's settings
     * @param folder a new folder beside the run's
     * @param token what lies in the driver's file
     */
    record Round(SerializableStorage configuration, String folder, String token) implements Serializable {
        /** Leaves the driver's file in a folder of its own; returns what to do from elsewhere. */
        static Round begun(Storage storage, Path beside) {
            String token = UUID.randomUUID().toString();
            Path folder = new Path(beside, ".waggle-doctor-" + token);
            storage.makeFolder(folder);
            storage.replace(new Path(folder, "driver"), token.getBytes(StandardCharsets.UTF_8));
            return new Round(new SerializableStorage(storage.configuration()), folder.toString(), token);
        }

        /** What went wrong; empty if nothing. */
        String trip() {
            try {
                Storage storage = configuration.open();
                Path file = new Path(folder, "driver");
                if (!storage.exists(file)) {
                    return "cannot access the file that the driver wrote into %s".formatted(folder);
                }
                byte[] read = storage.read(file);
                storage.replace(new Path(folder, "from-" + SparkEnv.get().executorId()), read);
                return new String(read, StandardCharsets.UTF_8).equals(token)
                        ? ""
                        : "reads different content than the driver wrote into %s".formatted(folder);
            } catch (RunException e) {
                return OneLine.of(String.valueOf(e.getMessage()));
            }
        }

        /** Files that the driver and executors have left, as this JVM sees it. */
        int left(Storage storage) {
            return storage.list(new Path(folder)).size() - 1;
        }

        /** Removes the folder. */
        void end(Storage storage) {
            storage.delete(new Path(folder));
        }
    }
}
