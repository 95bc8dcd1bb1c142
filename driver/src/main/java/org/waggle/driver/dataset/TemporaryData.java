package org.waggle.driver.dataset;

import java.io.IOException;
import java.util.UUID;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.util.ShutdownHookManager;
import org.apache.spark.api.java.JavaSparkContext;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.PrivateFolder;
import org.waggle.common.storage.Storage;
import org.waggle.driver.spark.HadoopSettings;
import org.waggle.driver.spark.files.DriverFiles;

/**
 * A temporary folder for data snapshots that belong to no run. The driver and all executors can read and write it, and
 * no other user can.
 */
public final class TemporaryData implements AutoCloseable {
    private static final String PARENT = "spark.waggle.tmpdir";

    private final Storage storage;
    private final Path location;
    private final DriverFiles.Writable access;

    /**
     * Names a new folder in {@code spark.waggle.tmpdir}. By default, that is the home folder on the default file
     * system, or the driver's {@code java.io.tmpdir} if that file system is the local one.
     */
    public TemporaryData(JavaSparkContext spark) {
        storage = HadoopSettings.storage(spark);
        String parent = spark.getConf().get(PARENT, "");
        location = new Path(
                parent.isEmpty() ? defaultParent(storage) : storage.qualified(parent),
                PrivateFolder.DATA.prefix() + UUID.randomUUID());
        access = new DriverFiles(spark).writable(location);
    }

    /** Returns the folder, which need not exist. */
    public Path folder() {
        return access.path();
    }

    private static Path defaultParent(Storage storage) {
        try {
            FileSystem files = FileSystem.get(storage.configuration());
            return "file".equals(files.getUri().getScheme())
                    ? new Path("file", "", System.getProperty("java.io.tmpdir"))
                    : files.getHomeDirectory();
        } catch (IOException e) {
            throw new RunException(
                    FailureKind.RESOURCE,
                    "Cannot open the default file system: %s (see fs.defaultFS)".formatted(e.getMessage()),
                    e);
        }
    }

    /** Deletes the folder when the JVM exits, before Hadoop closes its file systems. */
    public void deleteOnExit() {
        ShutdownHookManager.get().addShutdownHook(this::close, FileSystem.SHUTDOWN_HOOK_PRIORITY + 1);
    }

    @Override
    public void close() {
        access.close();
        storage.delete(location);
    }
}
