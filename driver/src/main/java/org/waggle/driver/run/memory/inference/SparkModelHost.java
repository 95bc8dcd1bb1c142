package org.waggle.driver.run.memory.inference;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import org.apache.hadoop.conf.Configuration;
import org.apache.spark.SparkEnv;
import org.apache.spark.SparkFiles;
import org.waggle.common.data.Precision;
import org.waggle.common.storage.Storage;
import org.waggle.driver.spark.HadoopSettings;
import org.waggle.driver.spark.SessionTag;
import org.waggle.driver.spark.TaskGpus;
import org.waggle.driver.spark.files.HubEndpoint;
import org.waggle.executor.host.hub.ExecutorSnapshots;
import org.waggle.executor.host.hub.HubId;
import org.waggle.executor.model.DriverSnapshots;
import org.waggle.executor.model.policy.GpuShare;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.model.storage.ModelHost;

/**
 * Supplies the file systems and the device for loading models. Under Spark, these are the session's file systems and
 * the task's GPU. Without a session, they are the default file systems and the GPU that {@code --gpu} selects.
 */
public final class SparkModelHost implements ModelHost {
    @Override
    public Storage storage() {
        SparkEnv env = SparkEnv.get();
        return new Storage(env == null ? new Configuration() : HadoopSettings.of(env));
    }

    @Override
    public OptionalInt gpu() {
        return TaskGpus.ofTask();
    }

    @Override
    public List<Integer> gpus() {
        return TaskGpus.ofLane();
    }

    @Override
    public GpuShare share(ModelSpec model, Precision precision) {
        if (gpu().isEmpty()) {
            return GpuShare.NONE;
        }
        InferencePlan alone = InferencePlan.of(List.of(model), precision, SharedGpu.ofTask());
        OptionalLong reserved = ScoringRoom.ofCaller();
        return reserved.isPresent()
                ? GpuShare.reserved(reserved.getAsLong() - alone.expandedBytes())
                : alone.besideUnknownModels();
    }

    @Override
    public <R> Callable<R> onCallersDevice(Callable<R> work) {
        return TaskGpus.inherited(ScoringRoom.inherited(SessionTag.inherited(work)));
    }

    @Override
    public Optional<ExecutorSnapshots> snapshots() {
        SparkEnv env = SparkEnv.get();
        return env == null || env.executorId().equals("driver")
                ? Optional.empty()
                : Optional.of(HubEndpoint.snapshots(env));
    }

    @Override
    public void restore(HubId pinned) {
        new DriverSnapshots(storage()).restore(pinned);
    }

    @Override
    public Optional<Path> sparkFiles() {
        return Optional.ofNullable(SparkEnv.get())
                .map(any ->
                        Path.of(SparkFiles.getRootDirectory()).toAbsolutePath().normalize());
    }

    @Override
    public Optional<String> sparkPython() {
        return Optional.ofNullable(SparkEnv.get()).map(env -> env.conf().get("spark.pyspark.python", null));
    }
}
