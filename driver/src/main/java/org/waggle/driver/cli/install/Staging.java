package org.waggle.driver.cli.install;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.hadoop.fs.FileUtil;
import org.jspecify.annotations.Nullable;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.UserEnvironment;
import org.waggle.executor.host.cuda.GpuCache;

/**
 * A temporary folder in the cache, in which one installation at a time prepares its files. Nothing reads them until
 * they are {@link #publish published}, so an interruption leaves the cache as it was.
 */
public final class Staging implements AutoCloseable {
    private static final String PREFIX = "partial-";

    private final FileChannel lock;
    private final Path folder;
    private @Nullable Process child;
    private boolean isClosed;

    private Staging(FileChannel lock, Path folder) {
        this.lock = lock;
        this.folder = folder;
    }

    /** Waits for any other installation, and removes what a killed one has left. */
    public static Staging in(GpuCache cache, Consumer<String> log) throws IOException {
        Files.createDirectories(cache.root());
        FileChannel lock = FileChannel.open(
                cache.root().resolve("install.lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        if (lock.tryLock() == null) {
            log.accept("Waiting for another installation into " + cache.root());
            lock.lock();
        }
        try (Stream<Path> entries = Files.list(cache.root())) {
            entries.filter(entry -> entry.getFileName().toString().startsWith(PREFIX))
                    .forEach(entry -> {
                        log.accept("Removing the interrupted installation " + entry);
                        FileUtil.fullyDelete(entry.toFile());
                    });
        }
        // A new name each time, because the pip of a killed installation may still be writing.
        return new Staging(lock, Files.createTempDirectory(cache.root(), PREFIX));
    }

    Path resolve(String name) {
        return folder.resolve(name);
    }

    /** Runs a program on the user's terminal, and returns its exit code. */
    int run(List<String> command) throws IOException {
        try {
            return start(command).waitFor();
        } catch (InterruptedException e) {
            throw RunException.interrupted(FailureKind.STOPPED, "Stopped while waiting for " + command.get(0), e);
        }
    }

    private synchronized Process start(List<String> command) throws IOException {
        requireOpen();
        ProcessBuilder builder = UserEnvironment.current().process(command.toArray(String[]::new));
        // pip unpacks gigabytes into its temporary folder, which is often small and outlives a kill.
        builder.environment().put("TMPDIR", folder.toString());
        child = builder.inheritIO().start();
        return child;
    }

    /** Moves a finished file or folder to its place, replacing what is there. */
    synchronized void publish(Path finished, Path target) throws IOException {
        requireOpen();
        if (Files.isDirectory(target)) {
            Files.move(target, resolve("replaced"), StandardCopyOption.ATOMIC_MOVE);
        }
        Files.move(finished, target, StandardCopyOption.ATOMIC_MOVE);
    }

    private void requireOpen() {
        if (isClosed) {
            throw new RunException(FailureKind.STOPPED, "Stopped while installing");
        }
    }

    /** Ends the running program and deletes all unpublished files. A shutdown hook may call this. */
    @Override
    public synchronized void close() {
        isClosed = true;
        if (child != null && child.isAlive()) {
            List<ProcessHandle> descendants = child.descendants().toList();
            child.destroyForcibly().onExit().join();
            descendants.forEach(ProcessHandle::destroyForcibly);
        }
        FileUtil.fullyDelete(folder.toFile());
        try {
            lock.close();
        } catch (IOException e) {
            // The lock also ends with this process.
        }
    }
}
