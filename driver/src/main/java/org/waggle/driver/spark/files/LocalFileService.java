package org.waggle.driver.spark.files;

import java.io.File;
import java.io.FileInputStream;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.stream.Stream;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.FileUtil;
import org.waggle.common.storage.Storage;
import org.waggle.common.storage.Umask;
import org.waggle.common.storage.UmaskSettings;
import org.waggle.driver.spark.HadoopSettings;
import org.waggle.driver.spark.SparkSessions;
import org.waggle.executor.host.hub.CacheUse;

/** Performs the file operations on this process's local disk. */
final class LocalFileService implements FileService {
    private static final long BLOCK_BYTES = 32 << 20;

    @Override
    public FileStatus status(String path) throws IOException {
        File file = new File(path);
        if (!file.exists()) {
            throw new FileNotFoundException(path + " does not exist on the driver");
        }
        return describe(file);
    }

    private static FileStatus describe(File file) {
        return new FileStatus(
                file.length(),
                file.isDirectory(),
                1,
                BLOCK_BYTES,
                file.lastModified(),
                new org.apache.hadoop.fs.Path(Storage.DRIVER, null, file.getPath()));
    }

    @Override
    public FileStatus[] list(String path) throws IOException {
        FileStatus status = status(path);
        return status.isFile()
                ? new FileStatus[] {status}
                : Stream.of(FileUtil.listFiles(new File(path)))
                        .map(LocalFileService::describe)
                        .toArray(FileStatus[]::new);
    }

    @Override
    public byte[] read(String path, long position, int length) throws IOException {
        CacheUse.note(Path.of(path));
        try (FileInputStream in = new FileInputStream(path)) {
            in.getChannel().position(position);
            return in.readNBytes(length);
        }
    }

    @Override
    public void create(String path, boolean overwrite) throws IOException {
        makeFolder(new File(path).getParent());
        if (overwrite) {
            Files.deleteIfExists(Path.of(path));
        }
        umask().createFile(Path.of(path));
    }

    @Override
    public void append(String path, byte[] bytes) throws IOException {
        Files.write(Path.of(path), bytes, StandardOpenOption.APPEND);
    }

    @Override
    public void makeFolder(String path) throws IOException {
        umask().createFolders(Path.of(path));
    }

    private static Umask umask() {
        return UmaskSettings.of(
                        SparkSessions.running().map(HadoopSettings::of).orElseGet(() -> new Configuration(false)))
                .local();
    }

    @Override
    public boolean rename(String source, String target) {
        return new File(source).renameTo(new File(target));
    }

    @Override
    public boolean delete(String path, boolean recursive) {
        File file = new File(path);
        return file.exists() && (recursive ? FileUtil.fullyDelete(file) : file.delete());
    }
}
