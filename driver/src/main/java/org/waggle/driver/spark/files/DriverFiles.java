package org.waggle.driver.spark.files;

import java.io.File;
import java.io.Serializable;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.Path;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.sql.SparkSession;
import org.waggle.common.storage.Storage;
import org.waggle.driver.spark.HadoopSettings;

/**
 * Gives executors access to the driver's local files, under {@code driver:} paths. Such a path ends with the session,
 * so it must not be stored. Paths on other file systems, and all paths in local mode, are returned unchanged.
 */
public record DriverFiles(JavaSparkContext spark) {

    /** The maximum number of files that each executor compares with the driver's, to detect a shared disk. */
    private static final int SAMPLED_FILES = 100;

    /** Returns an instance for a Spark session. */
    public static DriverFiles of(SparkSession session) {
        return new DriverFiles(JavaSparkContext.fromSparkContext(session.sparkContext()));
    }

    /** A folder that executors can read and write under {@code path}, until this is closed. */
    public record Writable(Path path, Runnable revoke) implements AutoCloseable {
        @Override
        public void close() {
            revoke.run();
        }
    }

    /**
     * Returns the path under which tasks can write to a folder, which need not exist. A local folder is always written
     * through the driver, because an executor that joins later might silently write to its own disk.
     */
    public Writable writable(Path folder) {
        if (!isOnDriver(folder)) {
            return new Writable(folder, () -> {});
        }
        Path served = served(qualified(folder));
        return new Writable(served, endpoint().grantWriting(served.toUri().getPath()));
    }

    /**
     * Returns the path under which tasks can read a file or folder. The path is unchanged if all executors see the same
     * files as the driver.
     */
    public Path readable(Path path) {
        if (!isOnDriver(path)
                || areShared(
                        below(HadoopSettings.storage(spark), qualified(path)).toList())) {
            return path;
        }
        Path served = served(qualified(path));
        endpoint().grantReading(served.toUri().getPath());
        return served;
    }

    /** As {@link #readable(Path)}, for files of one file system. */
    public List<FileStatus> readable(List<FileStatus> files) {
        if (files.isEmpty() || !isOnDriver(files.get(0).getPath()) || areShared(files)) {
            return files;
        }
        FileEndpoint endpoint = endpoint();
        files.forEach(file -> endpoint.grantReading(file.getPath().toUri().getPath()));
        return files.stream()
                .map(file -> new FileStatus(
                        file.getLen(),
                        false,
                        1,
                        file.getBlockSize(),
                        file.getModificationTime(),
                        served(file.getPath())))
                .toList();
    }

    /** Returns the {@code file:} path that a {@code driver:} path stands for, and any other unchanged. */
    public static Path original(Path path) {
        return Storage.DRIVER.equals(path.toUri().getScheme())
                ? new Path("file", null, path.toUri().getPath())
                : path;
    }

    private static Path served(Path local) {
        return new Path(Storage.DRIVER, null, local.toUri().getPath());
    }

    private FileEndpoint endpoint() {
        spark.hadoopConfiguration().set("fs.%s.impl".formatted(Storage.DRIVER), DriverFileSystem.class.getName());
        // Fills Hadoop's cache, where earlier copies of the configuration find the file system too.
        HadoopSettings.storage(spark).fileSystem(served(new Path("/")));
        return FileEndpoint.of(spark.env());
    }

    private boolean isOnDriver(Path path) {
        return !spark.isLocal() && SharedPaths.isLocal(qualified(path));
    }

    private boolean areShared(List<FileStatus> files) {
        List<Stamp> sample = sample(files);
        return sample.isEmpty()
                || new SharedPaths(spark)
                        .firstFailing(() -> sample.stream().allMatch(Stamp::isHere))
                        .isEmpty();
    }

    private static List<Stamp> sample(List<FileStatus> files) {
        int count = Math.min(files.size(), SAMPLED_FILES);
        return IntStream.range(0, count)
                .mapToObj(i -> files.get((int) ((long) i * files.size() / count)))
                .map(file -> Stamp.of(new File(file.getPath().toUri().getPath())))
                .toList();
    }

    private static Stream<FileStatus> below(Storage storage, Path path) {
        return storage.list(path).stream()
                .flatMap(entry -> entry.isDirectory() ? below(storage, entry.getPath()) : Stream.of(entry));
    }

    private Path qualified(Path path) {
        return HadoopSettings.storage(spark).fileSystem(path).makeQualified(path);
    }

    /**
     * A file's size and modification time, which distinguish a shared file from an executor's outdated copy at the same
     * path.
     */
    private record Stamp(File file, long bytes, long writtenMillis) implements Serializable {
        static Stamp of(File file) {
            return new Stamp(file, file.length(), file.lastModified());
        }

        boolean isHere() {
            return file.canRead() && equals(of(file));
        }
    }
}
