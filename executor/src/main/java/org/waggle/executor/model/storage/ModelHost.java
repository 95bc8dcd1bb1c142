package org.waggle.executor.model.storage;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.ServiceLoader;
import java.util.concurrent.Callable;
import org.apache.hadoop.conf.Configuration;
import org.waggle.common.data.Precision;
import org.waggle.common.storage.Storage;
import org.waggle.executor.host.hub.ExecutorSnapshots;
import org.waggle.executor.host.hub.HubId;
import org.waggle.executor.model.policy.GpuShare;
import org.waggle.executor.model.policy.ModelSpec;

/**
 * The file systems and the device of the process that opens a model. This module doesn't depend on Spark, so the driver
 * module provides Spark's view of both as a service.
 */
public interface ModelHost {
    /** Returns the file systems that models are read from. */
    Storage storage();

    /** Returns the index of the calling task's GPU; empty for the CPU. */
    OptionalInt gpu();

    /** Returns the GPUs among which the calling task divides a model that only scores; empty for the CPU. */
    default List<Integer> gpus() {
        return gpu().stream().boxed().toList();
    }

    /** Returns the GPU memory that the calling task may use to run a model that a reward has loaded. */
    default GpuShare share(ModelSpec model, Precision precision) {
        return GpuShare.NONE;
    }

    /** Wraps work so that it uses the calling task's GPU even when it runs on another thread. */
    default <R> Callable<R> onCallersDevice(Callable<R> work) {
        return work;
    }

    /** On an executor in a process of its own, returns the Hub models that the driver offers; else empty. */
    default Optional<ExecutorSnapshots> snapshots() {
        return Optional.empty();
    }

    /** On a driver, downloads a Hub model that was evicted after it had been opened. */
    default void restore(HubId pinned) {}

    /** Returns the absolute folder of the files that were added to the Spark session; empty without a session. */
    default Optional<Path> sparkFiles() {
        return Optional.empty();
    }

    /** Returns the session's {@code spark.pyspark.python}; empty if it is not set, or without a session. */
    default Optional<String> sparkPython() {
        return Optional.empty();
    }

    /** Returns the host that the class path provides; without one, default file systems and the CPU. */
    static ModelHost find() {
        return provided().orElseGet(() -> new Fixed(new Storage(new Configuration()), OptionalInt.empty()));
    }

    /** Returns the host that the class path provides, if any. Unlike {@link #find}, it does not need Hadoop. */
    static Optional<ModelHost> provided() {
        return ServiceLoader.load(ModelHost.class, ModelHost.class.getClassLoader())
                .findFirst();
    }

    /** A host that is the same for every caller. */
    record Fixed(Storage storage, OptionalInt gpu) implements ModelHost {}
}
