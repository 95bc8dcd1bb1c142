package org.waggle.driver.spark.files;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.util.Arrays;
import org.apache.hadoop.fs.BufferedFSInputStream;
import org.apache.hadoop.fs.FSDataInputStream;
import org.apache.hadoop.fs.FSDataOutputStream;
import org.apache.hadoop.fs.FSInputStream;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.permission.FsPermission;
import org.apache.hadoop.util.Progressable;
import org.apache.spark.SparkEnv;
import org.waggle.common.storage.Storage;

/** The Hadoop file system of the {@code driver:} paths that {@link DriverFiles} returns. Hadoop opens it by name. */
public final class DriverFileSystem extends FileSystem {
    /**
     * The maximum file bytes per RPC message, which is below the smallest possible {@code spark.rpc.message.maxSize}.
     */
    private static final int CHUNK_BYTES = 1 << 19;

    private final FileService files;

    /** On an executor, connects to the driver. */
    public DriverFileSystem() {
        this(isDriver(SparkEnv.get()) ? new LocalFileService() : FileEndpoint.connect(SparkEnv.get()));
    }

    DriverFileSystem(FileService files) {
        this.files = files;
    }

    private static boolean isDriver(SparkEnv env) {
        return env == null || env.executorId().equals("driver");
    }

    private static String local(Path path) {
        return path.toUri().getPath();
    }

    @Override
    public String getScheme() {
        return Storage.DRIVER;
    }

    @Override
    public URI getUri() {
        return URI.create(Storage.DRIVER + ":///");
    }

    @Override
    public Path getWorkingDirectory() {
        return new Path(getUri());
    }

    @Override
    public void setWorkingDirectory(Path folder) {
        throw new UnsupportedOperationException("Paths on the driver are absolute");
    }

    @Override
    public FileStatus getFileStatus(Path path) throws IOException {
        return files.status(local(path));
    }

    @Override
    public FileStatus[] listStatus(Path path) throws IOException {
        return files.list(local(path));
    }

    @Override
    public boolean mkdirs(Path path, FsPermission permission) throws IOException {
        files.makeFolder(local(path));
        return true;
    }

    @Override
    public boolean rename(Path source, Path target) throws IOException {
        return files.rename(local(source), local(target));
    }

    @Override
    public boolean delete(Path path, boolean recursive) throws IOException {
        return files.delete(local(path), recursive);
    }

    @Override
    public FSDataInputStream open(Path path, int bufferSize) throws IOException {
        return new FSDataInputStream(new BufferedFSInputStream(new Input(getFileStatus(path)), CHUNK_BYTES));
    }

    @Override
    public FSDataOutputStream create(
            Path path,
            FsPermission permission,
            boolean overwrite,
            int bufferSize,
            short replication,
            long blockSize,
            Progressable progress)
            throws IOException {
        files.create(local(path), overwrite);
        return new FSDataOutputStream(new BufferedOutputStream(new Output(local(path)), CHUNK_BYTES), statistics);
    }

    @Override
    public FSDataOutputStream append(Path path, int bufferSize, Progressable progress) {
        throw new UnsupportedOperationException("Files on the driver are written once");
    }

    private final class Input extends FSInputStream {
        private final FileStatus file;
        private long position;

        Input(FileStatus file) {
            this.file = file;
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
        }

        @Override
        public int read(byte[] target, int offset, int length) throws IOException {
            byte[] bytes = files.read(local(file.getPath()), position, Math.min(length, CHUNK_BYTES));
            System.arraycopy(bytes, 0, target, offset, bytes.length);
            position += bytes.length;
            return bytes.length == 0 && length > 0 ? -1 : bytes.length;
        }

        /** Returns the number of bytes left. Decompressors use it to find the next member of a concatenated file. */
        @Override
        public int available() {
            return (int) Math.min(Integer.MAX_VALUE, Math.max(0, file.getLen() - position));
        }

        @Override
        public void seek(long target) {
            position = target;
        }

        @Override
        public long getPos() {
            return position;
        }

        @Override
        public boolean seekToNewSource(long target) {
            return false;
        }
    }

    private final class Output extends OutputStream {
        private final String path;

        Output(String path) {
            this.path = path;
        }

        @Override
        public void write(int value) throws IOException {
            files.append(path, new byte[] {(byte) value});
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            for (int done = 0; done < length; done += CHUNK_BYTES) {
                files.append(
                        path, Arrays.copyOfRange(bytes, offset + done, offset + Math.min(length, done + CHUNK_BYTES)));
            }
        }
    }
}
