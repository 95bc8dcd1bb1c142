package org.waggle.driver.spark;

import java.io.File;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.util.HashMap;
import java.util.Map;
import org.apache.spark.SparkEnv;
import org.apache.spark.util.ShutdownHookManager;
import org.slf4j.LoggerFactory;
import org.waggle.common.storage.ReceivedFiles;
import org.waggle.common.storage.Umask;

/** The folders in which this process's Spark keeps shuffle files and spilled blocks. */
public final class LocalDisk {
    private LocalDisk() {}

    /**
     * Closes this process's folders to other users. Spark closes those of executors, but leaves the driver's blocks,
     * which in local mode are all blocks, as open as the umask does. It also does so with the files sent to a
     * standalone executor.
     */
    static void keepPrivate(SparkEnv env) {
        try {
            ReceivedFiles.keepPrivate();
            if (env.executorId().equals("driver")) {
                for (File folder : env.blockManager().diskBlockManager().localDirs()) {
                    Umask.PRIVATE.restrict(folder.toPath());
                }
            }
        } catch (IOException e) {
            // Some mounted disks have fixed permissions.
            LoggerFactory.getLogger(LocalDisk.class).info("Cannot close Spark's local folders: {}", e.toString());
        }
    }

    /**
     * Gives the Spark that this process is about to start a private temporary folder, until the process ends. Spark
     * keeps the code that clients send in {@code java.io.tmpdir}, as open as the umask leaves it.
     */
    public static void usePrivateTemporaryFolder() throws IOException {
        File folder = Files.createTempDirectory("waggle-").toFile();
        ShutdownHookManager.registerShutdownDeleteDir(folder);
        System.setProperty("java.io.tmpdir", folder.getPath());
    }

    /** Returns the free bytes of their file systems; without Spark, of the temporary folder, which is its default. */
    public static long freeBytes() {
        SparkEnv env = SparkEnv.get();
        File[] folders = env == null
                ? new File[] {new File(System.getProperty("java.io.tmpdir"))}
                : env.blockManager().diskBlockManager().localDirs();
        Map<FileStore, Long> free = new HashMap<>();
        try {
            for (File folder : folders) {
                free.put(Files.getFileStore(folder.toPath()), folder.getUsableSpace());
            }
        } catch (IOException e) {
            // Some containers hide their mounts. An estimate must not fail a run.
            return folders[0].getUsableSpace();
        }
        return free.values().stream().mapToLong(Long::longValue).sum();
    }
}
