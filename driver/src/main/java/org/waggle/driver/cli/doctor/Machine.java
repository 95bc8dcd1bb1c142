package org.waggle.driver.cli.doctor;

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
import org.waggle.driver.run.memory.Hardware;
import org.waggle.driver.spark.TaskGpus;
import org.waggle.driver.spark.Versions;
import org.waggle.executor.engine.runtime.CpuKernels;
import org.waggle.executor.engine.runtime.Libtorch;
import org.waggle.executor.engine.runtime.UnusedGpu;
import org.waggle.executor.host.natives.CudaDriver;

/**
 * Diagnostics from one JVM, either the driver or an executor.
 *
 * @param java the Java version
 * @param versions the Spark, Scala and Java versions
 * @param arrow the Arrow version
 * @param torch a description of the loaded libtorch; empty if loading failed
 * @param torchFailure why loading failed; empty on success
 * @param kernels the CPU kernels in use
 * @param torchGpus the number of GPUs that libtorch can use
 * @param gpuRemedy what would let libtorch use the machine's GPUs
 * @param driverGpus the GPUs that the NVIDIA driver reports
 * @param sparkGpus the addresses of the GPUs that Spark assigned to the probing task
 * @param clockMillis the JVM's clock, in epoch milliseconds
 * @param folderFailure the error from the shared storage test; empty on success
 * @param host the heap, memory, cores and local disk, without any GPU
 */
record Machine(
        String java,
        Versions versions,
        String arrow,
        String torch,
        String torchFailure,
        CpuKernels kernels,
        int torchGpus,
        String gpuRemedy,
        List<CudaDriver.Gpu> driverGpus,
        List<String> sparkGpus,
        long clockMillis,
        String folderFailure,
        Hardware host)
        implements Serializable {
    private static final Pattern VERSION = Pattern.compile("-([0-9][0-9.]*)\\.jar");

    /** Collects this JVM's diagnostics and runs the shared storage test. */
    static Machine here(Round round) {
        String torch = "";
        String failure = "";
        CpuKernels kernels = new CpuKernels(CpuKernels.NONE, "fix the error of the libtorch check");
        int gpus = 0;
        try {
            Libtorch loaded = Libtorch.loaded();
            torch = "%s %s, from %s%s"
                    .formatted(
                            loaded.version(),
                            loaded.flavor(),
                            loaded.place(),
                            loaded.bfloat16() ? "" : ", bfloat16 computed in float32");
            kernels = loaded.kernels();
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
                kernels,
                gpus,
                UnusedGpu.remedy(),
                CudaDriver.gpus(),
                TaskGpus.addresses(),
                System.currentTimeMillis(),
                round.trip(),
                Hardware.here(0));
    }

    /** Returns whether libtorch sees every GPU that Spark assigned. */
    boolean seesAssignedGpus() {
        return IntStream.range(0, torchGpus).mapToObj(String::valueOf).toList().containsAll(sparkGpus);
    }

    /** Parses the version from the name of a class's jar, the only place where Arrow exposes it. */
    private static String jarVersion(Class<?> type) {
        URL jar = type.getProtectionDomain().getCodeSource().getLocation();
        Matcher matcher = VERSION.matcher(jar.toString());
        return matcher.find() ? matcher.group(1) : "unknown";
    }

    /**
     * A shared storage test, in which every JVM reads the driver's file and writes one of its own.
     *
     * @param folder a temporary folder next to the run folder
     * @param token the contents of the driver's file
     */
    record Round(SerializableStorage configuration, String folder, String token) implements Serializable {
        /** Starts the test by writing the driver's file into a new folder. */
        static Round begun(Storage storage, Path beside) {
            String token = UUID.randomUUID().toString();
            Path folder = new Path(beside, ".waggle-doctor-" + token);
            storage.makeFolder(folder);
            storage.replace(new Path(folder, "driver"), token.getBytes(StandardCharsets.UTF_8));
            return new Round(new SerializableStorage(storage.configuration()), folder.toString(), token);
        }

        /** Runs the shared storage test from this JVM. Returns the error, or an empty string on success. */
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

        /** Returns how many of the files written by {@code trip} this JVM can see. */
        int left(Storage storage) {
            return storage.list(new Path(folder)).size() - 1;
        }

        /** Deletes the temporary folder of the shared storage test. */
        void end(Storage storage) {
            storage.delete(new Path(folder));
        }
    }
}
