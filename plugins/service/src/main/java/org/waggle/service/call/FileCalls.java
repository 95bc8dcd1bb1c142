package org.waggle.service.call;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.commons.codec.digest.DigestUtils;
import org.apache.hadoop.fs.FSDataInputStream;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.spark.SparkContext;
import org.waggle.common.storage.JsonLinesLog;
import org.waggle.common.storage.LiteralPaths;
import org.waggle.common.storage.PrivateFolder;
import org.waggle.common.storage.Storage;
import org.waggle.common.storage.UserEnvironment;
import org.waggle.driver.spark.HadoopSettings;
import org.waggle.driver.spark.files.DriverFiles;
import org.waggle.driver.spark.files.SavedParams;
import org.waggle.service.store.RunDirectory;
import org.waggle.service.store.UploadRoom;

/** Files on any of Hadoop's file systems, as the driver sees them with the session's settings. */
record FileCalls(Caller caller) {
    /** Returns the folder at which a Spark Connect client's relative paths start. */
    String home() {
        SparkContext context = caller.spark().sparkContext();
        return RunDirectory.plain(context, RunDirectory.home(context));
    }

    boolean isLocalByDefault() {
        return HadoopSettings.of(caller.spark()).get("fs.defaultFS", "file:").startsWith("file:");
    }

    /** Unlike the others, this call resolves a path against the working folder that the JVM started in. */
    boolean isInJvmFolder(String path) {
        return new File(path).exists();
    }

    String qualified(String path) {
        return caller.path(path).toString();
    }

    boolean exists(String path) {
        return caller.storage().exists(caller.path(path));
    }

    boolean isFolder(String path) {
        Path entry = caller.path(path);
        return Storage.reading(
                entry,
                () -> caller.storage().fileSystem(entry).getFileStatus(entry).isDirectory());
    }

    List<String> list(String folder) {
        return caller.storage().list(caller.path(folder)).stream()
                .map(status -> status.getPath().getName())
                .toList();
    }

    /** Returns the size and the time in seconds of each file at or below a path or a pattern, without hidden ones. */
    Map<String, List<Long>> stamps(String pattern, int depth) {
        Path path = caller.path(pattern);
        FileSystem files = caller.storage().fileSystem(path);
        FileStatus[] entries = Storage.reading(
                path, () -> exists(pattern) ? new FileStatus[] {files.getFileStatus(path)} : files.globStatus(path));
        return Stream.ofNullable(entries)
                .flatMap(Stream::of)
                .flatMap(entry -> visible(entry, depth))
                .collect(Collectors.toMap(
                        file -> file.getPath().toUri().getPath(),
                        file -> List.of(file.getLen(), file.getModificationTime() / 1000)));
    }

    private Stream<FileStatus> visible(FileStatus entry, int depth) {
        if (!entry.isDirectory()) {
            return Stream.of(entry);
        }
        return caller.storage().list(entry.getPath()).stream()
                .filter(child -> depth > 0 && !child.getPath().getName().startsWith("."))
                .flatMap(child -> visible(child, depth - 1));
    }

    String sha256(String path) {
        Path file = caller.path(path);
        return Storage.reading(file, () -> {
            try (FSDataInputStream in = caller.storage().fileSystem(file).open(file)) {
                return DigestUtils.sha256Hex(in);
            }
        });
    }

    /** Returns fewer bytes than {@code length} only at the end of the file. */
    byte[] read(String path, long offset, int length) {
        Path file = caller.path(path);
        return Storage.reading(file, () -> {
            try (FSDataInputStream in = caller.storage().fileSystem(file).open(file)) {
                in.seek(offset);
                return in.readNBytes(length);
            }
        });
    }

    void replace(String path, byte[] content) {
        caller.storage().makeFolder(caller.path(path).getParent());
        caller.storage().replace(caller.path(path), content);
    }

    /** Returns a new folder on the driver's own disk, for an upload of about this size. */
    String reserve(long bytes) {
        return caller.service().reserveUpload(bytes);
    }

    /** Keeps an uploaded file for a while longer, and returns false if it is gone. */
    boolean renew(String path) {
        return UploadRoom.of(caller.spark().sparkContext().getConf()).renew(path);
    }

    /** Adds to a file on the driver's own disk. */
    void append(String path, byte[] content) {
        File file = new File(caller.path(path).toUri());
        Storage.writing(caller.path(path), () -> {
            if (!file.exists()) {
                caller.storage().create(caller.path(path)).close();
            }
            return Files.write(file.toPath(), content, StandardOpenOption.APPEND);
        });
    }

    /** Returns a new folder on the driver's own disk, which the caller creates and deletes. */
    String scratch() {
        return "file:" + UserEnvironment.current().file(PrivateFolder.TRANSFER.prefix() + UUID.randomUUID());
    }

    void delete(String path) {
        caller.storage().delete(caller.path(path));
    }

    void copy(String source, String target) {
        caller.storage().copy(caller.path(source), caller.path(target));
    }

    /** Opens a JSON Lines log without the lines after a step, and returns the others. */
    List<String> openLog(String handle, String path, int step) {
        caller.handles().put(handle, JsonLinesLog.resume(caller.storage(), caller.path(path), step));
        return JsonLinesLog.lines(caller.storage(), caller.path(path));
    }

    void log(String handle, String line) {
        caller.handles().get(handle, JsonLinesLog.class).append(line);
    }

    /** Saves a stage's params, which are private if they hold code or a secret. */
    void saveStage(String path, String json, boolean holdsCode) {
        SavedParams params = new SavedParams(caller.spark(), path);
        if (holdsCode) {
            params.writePrivately(json);
        } else {
            params.write(json);
        }
    }

    /** A relative path may mean another folder here than in {@link #delete}. */
    void deleteStage(String path) {
        caller.storage().delete(new SavedParams(caller.spark(), path).stage());
    }

    /** Returns the pattern by which tasks can read a stage's params. */
    String readableStage(String path) {
        new SavedParams(caller.spark(), path).requireAccess();
        return LiteralPaths.glob(DriverFiles.of(caller.spark()).readable(new Path(path)));
    }

    void close(String handle) throws Exception {
        caller.handles().get(handle, AutoCloseable.class).close();
    }
}
