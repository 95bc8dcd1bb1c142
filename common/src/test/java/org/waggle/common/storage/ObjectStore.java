package org.waggle.common.storage;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.BufferedFSInputStream;
import org.apache.hadoop.fs.CommonPathCapabilities;
import org.apache.hadoop.fs.FSDataInputStream;
import org.apache.hadoop.fs.FSDataOutputStream;
import org.apache.hadoop.fs.FSDataOutputStreamBuilder;
import org.apache.hadoop.fs.FSInputStream;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.FilterFileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.RawLocalFileSystem;
import org.apache.hadoop.fs.permission.FsPermission;
import org.apache.hadoop.util.Progressable;

/**
 * An in-memory object store with the documented quirks of GCS and S3: closing a stream publishes even a partial object,
 * an advertised append may fail, and a lost put-if-absent may report a conflict.
 */
public final class ObjectStore extends FilterFileSystem {
    /** The file whose first conditional write fails with a conflict and stores nothing. */
    static final String CONTENDED = "contended";

    /** Name of a path without conditional create, as on S3A before Hadoop 3.4.2. */
    static final String UNCONDITIONAL = "unconditional";

    private static final String AZURE = "abfss";

    private final Map<Path, byte[]> objects = new ConcurrentSkipListMap<>();
    private final Set<Path> contended = ConcurrentHashMap.newKeySet();
    private final AtomicLong writtenBytes = new AtomicLong();
    private URI uri = URI.create("store:/");
    private Runnable afterChange = () -> {};
    private Consumer<Path> beforeOpening = path -> {};

    /** Returns a path in a new, empty store. */
    static Path file(String name) {
        return new Path("store://" + UUID.randomUUID() + "/" + name);
    }

    /** Returns a path in a new, empty store that empties a file as soon as it is opened for writing. */
    static Path onAzure(String name) {
        return new Path(AZURE + "://" + UUID.randomUUID() + "/" + name);
    }

    /** Returns the Hadoop settings that register this file system. */
    static Configuration settings() {
        Configuration settings = new Configuration(false);
        settings.setClass("fs.store.impl", ObjectStore.class, FileSystem.class);
        settings.setClass("fs." + AZURE + ".impl", ObjectStore.class, FileSystem.class);
        return settings;
    }

    /** Called by Hadoop. The wrapped file system only supplies defaults. */
    public ObjectStore() {
        super(new RawLocalFileSystem());
    }

    int size() {
        return objects.size();
    }

    long writtenBytes() {
        return writtenBytes.get();
    }

    /** Sets what runs after each object is replaced, renamed or deleted. */
    void afterChange(Runnable action) {
        afterChange = action;
    }

    void beforeOpening(Consumer<Path> action) {
        beforeOpening = action;
    }

    @Override
    public void initialize(URI name, Configuration settings) {
        fs.setConf(settings);
        uri = URI.create(name.getScheme() + "://" + name.getAuthority());
    }

    @Override
    public URI getUri() {
        return uri;
    }

    @Override
    public boolean hasPathCapability(Path path, String capability) {
        return capability.equals(CommonPathCapabilities.FS_APPEND)
                || (capability.equals(PutIfAbsent.OPTION) && !path.getName().equals(UNCONDITIONAL));
    }

    @Override
    public FSDataOutputStream append(Path path, int buffer, Progressable progress) {
        throw new UnsupportedOperationException("Append on EC file without new block is not supported");
    }

    @Override
    public FSDataOutputStream create(
            Path path,
            FsPermission permission,
            boolean overwrite,
            int buffer,
            short replication,
            long blockSize,
            Progressable progress) {
        if (overwrite && uri.getScheme().equals(AZURE)) {
            objects.put(path, new byte[0]);
            afterChange.run();
        }
        return new FSDataOutputStream(
                new ByteArrayOutputStream() {
                    @Override
                    public void close() throws IOException {
                        boolean conflict = path.getName().equals(CONTENDED) && contended.add(path);
                        if (overwrite) {
                            objects.put(path, toByteArray());
                            writtenBytes.addAndGet(count);
                            afterChange.run();
                        } else if (conflict || objects.putIfAbsent(path, toByteArray()) != null) {
                            throw new IOException("409 ConditionalRequestConflict: retry the upload");
                        }
                    }
                },
                null);
    }

    @Override
    public FSDataOutputStreamBuilder<?, ?> createFile(Path path) {
        return new Conditional(this, path);
    }

    private static final class Conditional extends FSDataOutputStreamBuilder<FSDataOutputStream, Conditional> {
        Conditional(FileSystem store, Path path) {
            super(store, path);
        }

        @Override
        public FSDataOutputStream build() throws IOException {
            return getFS().create(getPath(), !getMandatoryKeys().contains(PutIfAbsent.OPTION));
        }

        @Override
        public Conditional getThisBuilder() {
            return this;
        }
    }

    @Override
    public FSDataInputStream open(Path path, int buffer) throws IOException {
        beforeOpening.accept(path);
        byte[] object = objects.get(path);
        if (object == null) {
            throw new FileNotFoundException(path.toString());
        }
        return new FSDataInputStream(new BufferedFSInputStream(new Opened(object), 1));
    }

    @Override
    public boolean rename(Path from, Path to) {
        byte[] object = objects.get(from);
        if (object == null || objects.putIfAbsent(to, object) != null) {
            return false;
        }
        objects.remove(from);
        afterChange.run();
        return true;
    }

    @Override
    public boolean delete(Path path, boolean recursive) {
        List<Path> found = objects.keySet().stream()
                .filter(object -> object.equals(path) || (recursive && path.equals(object.getParent())))
                .toList();
        for (Path object : found) {
            objects.remove(object);
            afterChange.run();
        }
        return !found.isEmpty();
    }

    @Override
    public FileStatus[] listStatus(Path folder) {
        return objects.keySet().stream()
                .filter(path -> folder.equals(path.getParent()))
                .map(this::status)
                .toArray(FileStatus[]::new);
    }

    @Override
    public FileStatus getFileStatus(Path path) throws IOException {
        if (!objects.containsKey(path)) {
            throw new FileNotFoundException(path.toString());
        }
        return status(path);
    }

    private FileStatus status(Path path) {
        return new FileStatus(objects.getOrDefault(path, new byte[0]).length, false, 1, 1, 0, path);
    }

    @Override
    public boolean mkdirs(Path folder, FsPermission permission) {
        return true;
    }

    @Override
    public void setWorkingDirectory(Path folder) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Path getWorkingDirectory() {
        return new Path(uri.toString() + "/");
    }

    private static final class Opened extends FSInputStream {
        private final byte[] object;
        private ByteArrayInputStream rest;
        private long at;

        Opened(byte[] object) {
            this.object = object;
            this.rest = new ByteArrayInputStream(object);
        }

        @Override
        public void seek(long position) {
            at = position;
            rest = new ByteArrayInputStream(object, (int) position, object.length - (int) position);
        }

        @Override
        public long getPos() {
            return at;
        }

        @Override
        public boolean seekToNewSource(long position) {
            return false;
        }

        @Override
        public int read() {
            at++;
            return rest.read();
        }

        @Override
        public int read(byte[] buffer, int offset, int length) {
            int read = rest.read(buffer, offset, length);
            at += Math.max(0, read);
            return read;
        }
    }
}
