package org.waggle.driver.spark.files;

import java.io.File;
import java.io.Serializable;
import java.net.URI;
import java.nio.file.Files;
import java.util.Optional;
import java.util.UUID;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.Path;
import org.apache.spark.api.java.JavaSparkContext;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.SerializableStorage;
import org.waggle.common.storage.Storage;
import org.waggle.driver.spark.EveryExecutor;
import org.waggle.driver.spark.HadoopSettings;
import org.waggle.executor.model.storage.FolderFingerprint;

/** Checks that executors see the driver's local paths. Other file systems are shared by nature. */
public record SharedPaths(JavaSparkContext spark) {
    static final String REMEDY =
            "use shared storage such as hdfs: or s3a:, or mount it at the same path on every machine";

    /**
     * Creates a folder if necessary, and checks that executors share it, rather than having their own folder at that
     * path.
     *
     * @param what describes the folder in the error message
     * @throws RunException if an executor does not share the folder, which is then removed if it is empty, or if it and
     *     the driver may not use each other's files
     */
    public void requireSameFolder(Path folder, String what) {
        Storage storage = HadoopSettings.storage(spark);
        Path qualified = storage.fileSystem(folder).makeQualified(folder);
        storage.makeFolder(qualified);
        if (spark.isLocal() || !isLocal(qualified)) {
            return;
        }
        Path marker = new Path(qualified, ".shared-" + UUID.randomUUID());
        storage.replace(marker, new byte[0]);
        Optional<RunException> failure;
        try {
            failure = exchange(storage, marker, what);
        } finally {
            storage.list(qualified).stream()
                    .map(FileStatus::getPath)
                    .filter(file -> file.getName().startsWith(marker.getName()))
                    .forEach(storage::delete);
        }
        if (failure.isPresent()) {
            if (storage.list(qualified).isEmpty()) {
                storage.delete(qualified);
            }
            throw failure.get();
        }
    }

    /**
     * Has each executor read the driver's file and reply with one of its own, which the driver must be able to read.
     */
    private Optional<RunException> exchange(Storage storage, Path marker, String what) {
        SerializableStorage sent = new SerializableStorage(storage.configuration());
        String name = marker.toString();
        for (EveryExecutor.Answer<Reply> answer : EveryExecutor.runOnEach(spark, () -> Reply.to(sent.open(), name))) {
            Reply reply = answer.value();
            if (reply.lacksFile()) {
                return Optional.of(onlyOnDriver(what, answer.displayName(), marker.getParent()));
            }
            if (!new File(reply.file()).canRead()) {
                return Optional.of(RunException.input(
                        "Cannot use %s: %s, which runs as the user %s, and the driver may not use each other's files in %s under the umask %s (run both as one user, or set the umask 002 and use a setgid folder of a group that both are in)",
                        what,
                        answer.displayName(),
                        reply.user(),
                        Storage.shown(marker.getParent()),
                        storage.umask(marker)));
            }
        }
        return Optional.empty();
    }

    /** An executor's reply, whose file does not exist if it was denied access. */
    private record Reply(boolean lacksFile, String file, String user) implements Serializable {
        static Reply to(Storage storage, String marker) {
            Path own = new Path(marker + "-" + UUID.randomUUID());
            // Behind a closed folder, a file is not known to be missing.
            boolean lacksFile = Files.notExists(
                    java.nio.file.Path.of(new Path(marker).toUri().getPath()));
            try {
                storage.replace(own, storage.read(new Path(marker)));
            } catch (RunException e) {
                // The driver finds no reply, and says why.
            }
            return new Reply(lacksFile, own.toUri().getPath(), System.getProperty("user.name"));
        }
    }

    /**
     * Throws a {@link RunException} that names {@code what} if an executor lacks a file or folder, or has other weights
     * in it.
     */
    public void requireReadable(Path qualified, String what) {
        lacking(qualified).ifPresent(location -> {
            throw onlyOnDriver(what, location, qualified);
        });
        requireSameWeights(qualified, what);
    }

    /** Throws a {@link RunException} that names {@code what} if an executor has other weights in a model's folder. */
    void requireSameWeights(Path qualified, String what) {
        if (spark.isLocal() || !isLocal(qualified)) {
            return;
        }
        Storage storage = HadoopSettings.storage(spark);
        SerializableStorage sent = new SerializableStorage(storage.configuration());
        URI folder = qualified.toUri();
        FolderFingerprint.of(storage, qualified)
                .flatMap(own -> firstFailing(() -> FolderFingerprint.of(sent.open(), new Path(folder))
                        .map(own::equals)
                        .orElse(true)))
                .ifPresent(executor -> {
                    throw RunException.input(
                            "Cannot use %s: %s has other weights in %s than the driver (copy the folder there again, or %s)",
                            what, executor, Storage.shown(qualified), REMEDY);
                });
    }

    /**
     * If a Spark ML stage is being saved in a pipeline, checks that the pipeline's metadata has reached the driver.
     * Spark has just written it in a task, and reports success even if it stayed on an executor's disk.
     *
     * @throws RunException if it has not
     */
    public void requirePipelineMetadata(Path stage) {
        Storage storage = HadoopSettings.storage(spark);
        Path stages = storage.fileSystem(stage).makeQualified(stage).getParent();
        if (stages == null || !stages.getName().equals("stages")) {
            return;
        }
        Path metadata = new Path(stages.getParent(), "metadata");
        if (storage.exists(metadata)
                && storage.list(metadata).stream()
                        .noneMatch(file -> file.getPath().getName().startsWith("part-"))) {
            throw RunException.input(
                    "Cannot save the pipeline to %s: Spark wrote its metadata to an executor's own disk (%s)",
                    Storage.shown(stages.getParent()), REMEDY);
        }
    }

    /** Returns an executor that lacks a file or folder, or has only an empty mount point in its place. */
    Optional<String> lacking(Path qualified) {
        if (spark.isLocal() || !isLocal(qualified)) {
            return Optional.empty();
        }
        File file = new File(qualified.toUri().getPath());
        boolean hasEntries = hasEntries(file);
        return firstFailing(() -> hasEntries ? hasEntries(file) : file.exists());
    }

    private static boolean hasEntries(File folder) {
        String[] names = folder.list();
        return names != null && names.length > 0;
    }

    /** Returns the display name of the first executor on which a test fails. */
    Optional<String> firstFailing(EveryExecutor.Question<Boolean> test) {
        return EveryExecutor.runOnEach(spark, test).stream()
                .filter(answer -> !answer.value())
                .map(EveryExecutor.Answer::displayName)
                .findFirst();
    }

    static boolean isLocal(Path qualified) {
        return "file".equals(qualified.toUri().getScheme());
    }

    static RunException onlyOnDriver(String what, String executor, Path path) {
        return RunException.input(
                "Cannot use %s: %s cannot access %s, which exists only on the driver (%s)",
                what, executor, Storage.shown(path), REMEDY);
    }
}
