package org.waggle.service.call;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.UUID;
import org.apache.hadoop.fs.FSDataInputStream;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.spark.SparkContext;
import org.waggle.common.storage.JsonLinesLog;
import org.waggle.common.storage.LiteralPaths;
import org.waggle.common.storage.Storage;
import org.waggle.common.storage.UserEnvironment;
import org.waggle.driver.spark.HadoopSettings;
import org.waggle.driver.spark.files.DriverFiles;
import org.waggle.driver.spark.files.SharedPaths;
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
            Files.createDirectories(file.getParentFile().toPath());
            return Files.write(file.toPath(), content, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        });
    }

    /** Returns a new folder on the driver's own disk, which the caller creates and deletes. */
    String scratch() {
        return "file:" + UserEnvironment.current().file(".waggle-transfer-" + UUID.randomUUID());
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

    /** Returns the path at which tasks can write a stage's params until the handle is closed. */
    String openStage(String handle, String path) {
        DriverFiles files = DriverFiles.of(caller.spark());
        new SharedPaths(files.spark()).requirePipelineMetadata(new Path(path));
        DriverFiles.Writable folder = files.writable(new Path(path));
        caller.handles().put(handle, folder);
        return folder.path().toString();
    }

    /** Resolves a relative path as Spark does when it writes the stage, which may differ from {@link #delete}. */
    void deleteStage(String path) throws IOException {
        Path stage = new Path(path);
        FileSystem files = stage.getFileSystem(caller.spark().sessionState().newHadoopConf());
        caller.storage().delete(files.makeQualified(stage));
    }

    /** Returns the pattern by which tasks can read a stage's params. */
    String readableStage(String path) {
        return LiteralPaths.glob(DriverFiles.of(caller.spark()).readable(new Path(path)));
    }

    void close(String handle) throws Exception {
        caller.handles().get(handle, AutoCloseable.class).close();
    }
}
