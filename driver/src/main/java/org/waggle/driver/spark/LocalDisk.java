package org.waggle.driver.spark;

import java.io.File;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.util.HashMap;
import java.util.Map;
import org.apache.spark.SparkEnv;

/** The folders in which this process's Spark keeps shuffle files and spilled blocks. */
public final class LocalDisk {
    private LocalDisk() {}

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
