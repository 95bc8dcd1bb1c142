package org.waggle.common.storage;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Objects;
import java.util.Set;
import org.apache.hadoop.fs.permission.FsCreateModes;
import org.apache.hadoop.fs.permission.FsPermission;

/**
 * The permissions that new files and folders do not get. It need not be this process's own: an executor applies the
 * driver's, and a driver that of its Python program. A local file is never more open than that, not even for a moment.
 *
 * @param bits from 0 to 0777
 */
public record Umask(int bits) {
    /** Leaves access to the owner alone. */
    public static final Umask PRIVATE = new Umask(0077);

    /** The default of Hadoop, and of most systems. */
    public static final Umask USUAL = new Umask(0022);

    /** The umask that this process started with. */
    static final Umask OF_PROCESS = ofProcess();

    private static final int ALL = 0777;
    private static final int EXECUTE = 0111;

    /** Includes the setgid bit, by which a group's folder passes its group on. */
    private static final String MODE = "unix:mode";

    /** Java has no call for the umask. Linux shows it, and elsewhere it is seen by its effect on a new folder. */
    private static Umask ofProcess() {
        try {
            Path status = Path.of("/proc/self/status");
            if (Files.isReadable(status)) {
                for (String line : Files.readAllLines(status, StandardCharsets.ISO_8859_1)) {
                    if (line.startsWith("Umask:")) {
                        return parse(line.substring("Umask:".length()).strip());
                    }
                }
            }
            Path probe = Files.createTempDirectory("waggle-umask-", PosixFilePermissions.asFileAttribute(set(ALL)));
            int mode = mode(probe);
            Files.delete(probe);
            return new Umask(~mode & ALL);
        } catch (IOException | UnsupportedOperationException e) {
            return USUAL;
        }
    }

    static Umask parse(String octal) {
        return new Umask(Integer.parseInt(octal, 8) & ALL);
    }

    /** Returns the umask that withholds what either does. */
    Umask and(Umask other) {
        return new Umask(bits | other.bits);
    }

    /**
     * Returns the umask that shuts out whom this one keeps from reading, and nobody else. So the usual 022 of a client
     * does not stop a server's executors, which may need to write as its group.
     */
    public Umask ofReaders() {
        return new Umask(((bits & 0040) == 0 ? 0 : 0070) | ((bits & 0004) == 0 ? 0 : 0007));
    }

    /** Returns the permissions of a new file. Hadoop applies no umask of its own to them on HDFS. */
    public FsPermission file() {
        return FsCreateModes.applyUMask(FsPermission.getFileDefault(), new FsPermission((short) bits));
    }

    /** As {@link #file}, for a folder. */
    FsPermission folder() {
        return FsCreateModes.applyUMask(FsPermission.getDirDefault(), new FsPermission((short) bits));
    }

    /** Creates an empty local file, or throws a {@link FileAlreadyExistsException}. */
    public void createFile(Path file) throws IOException {
        int mode = ALL & ~EXECUTE & ~at(file).bits;
        Files.createFile(file, PosixFilePermissions.asFileAttribute(set(mode)));
        widen(file, mode);
    }

    /** Creates a local folder and its parents, unless they exist. */
    public void createFolders(Path folder) throws IOException {
        if (!Files.isDirectory(folder)) {
            createFolders(Objects.requireNonNull(folder.toAbsolutePath().getParent()));
            try {
                createFolder(folder);
            } catch (FileAlreadyExistsException e) {
                if (!Files.isDirectory(folder)) {
                    throw e;
                }
            }
        }
    }

    void createFolder(Path folder) throws IOException {
        int mode = ALL & ~at(folder).bits;
        Files.createDirectory(folder, PosixFilePermissions.asFileAttribute(set(mode)));
        widen(folder, mode);
    }

    /** Returns the umask that holds at a local path. */
    Umask at(Path path) {
        return PrivateFolder.holds(path.toString()) ? and(PRIVATE) : this;
    }

    /** Gives a new file or folder the permissions that the umask of this process has withheld. */
    private static void widen(Path path, int mode) throws IOException {
        if ((mode & OF_PROCESS.bits) != 0) {
            Files.setAttribute(path, MODE, mode(path) | mode);
        }
    }

    /** Takes these permissions from a local file or folder that another library has created. */
    public void restrict(Path path) throws IOException {
        int mode = mode(path);
        if ((mode & bits) != 0) {
            Files.setAttribute(path, MODE, mode & ~bits);
        }
    }

    static int mode(Path path) throws IOException {
        return (int) Files.getAttribute(path, MODE) & 07777;
    }

    private static Set<PosixFilePermission> set(int mode) {
        return PosixFilePermissions.fromString(new FsPermission((short) mode).toString());
    }

    /** Returns three octal digits, as the shell and Hadoop read them. */
    @Override
    public String toString() {
        return "%03o".formatted(bits);
    }
}
