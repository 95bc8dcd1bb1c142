package org.waggle.driver.dataset.source;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.LocatedFileStatus;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.RemoteIterator;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.Storage;
import org.waggle.executor.task.DataFormat;

/** Finds the files that a path means: a file, all of a folder with the format's endings, or what a pattern fits. */
public record DataFiles(Storage storage, DataFormat format) {
    /**
     * The files, by path.
     *
     * @throws RunException if there is none
     */
    public List<FileStatus> of(String path) {
        try {
            List<FileStatus> named = named(path);
            if (named.isEmpty()) {
                throw missing(path);
            }
            List<FileStatus> files = new ArrayList<>();
            for (FileStatus status : named) {
                files.addAll(status.isDirectory() ? inside(status.getPath()) : List.of(status));
            }
            if (files.isEmpty()) {
                throw RunException.input(
                        "Cannot read data %s: no file in it ends in %s (see format)",
                        path, String.join(" or ", format.endings()));
            }
            files.sort(Comparator.comparing(status -> status.getPath().toString()));
            return files;
        } catch (FileNotFoundException e) {
            throw missing(path);
        } catch (IOException e) {
            throw unreadable(path, e);
        }
    }

    /**
     * Whether some of the files have names of this format.
     *
     * @throws RunException if the path means no file or folder
     */
    boolean areThere(String path) {
        try {
            List<FileStatus> named = named(path);
            if (named.isEmpty()) {
                throw missing(path);
            }
            for (FileStatus status : named) {
                if (status.isDirectory()
                        ? !inside(status.getPath()).isEmpty()
                        : format.fits(status.getPath().getName())) {
                    return true;
                }
            }
            return false;
        } catch (FileNotFoundException e) {
            throw missing(path);
        } catch (IOException e) {
            throw unreadable(path, e);
        }
    }

    private static RunException missing(String path) {
        return RunException.input("Cannot read data %s: there is no such file or folder", path);
    }

    private static RunException unreadable(String path, IOException e) {
        return new RunException(FailureKind.RESOURCE, "Cannot read data %s: %s".formatted(path, e.getMessage()), e);
    }

    /** What a pattern fits; else what has the name of it, such as {@code train[1].jsonl}. */
    private List<FileStatus> named(String path) throws IOException {
        // A scheme is followed by a slash: another colon belongs to a name.
        int colon = path.indexOf(':');
        boolean isName = colon >= 0 && path.lastIndexOf('/', colon) < 0 && !path.startsWith("/", colon + 1);
        Path pattern = storage.qualified(isName ? "./" + path : path);
        FilePattern files = new FilePattern(storage.fileSystem(pattern));
        List<FileStatus> fitting;
        try {
            fitting = files.fitting(pattern);
        } catch (IOException e) {
            fitting = files.existing(pattern);
            if (fitting.isEmpty()) {
                throw e;
            }
        }
        return fitting.isEmpty() ? files.existing(pattern) : fitting;
    }

    private List<FileStatus> inside(Path folder) throws IOException {
        List<FileStatus> files = new ArrayList<>();
        RemoteIterator<LocatedFileStatus> all = storage.fileSystem(folder).listFiles(folder, true);
        while (all.hasNext()) {
            FileStatus file = all.next();
            if (format.fits(file.getPath().getName()) && !isHidden(folder, file.getPath())) {
                files.add(file);
            }
        }
        return files;
    }

    /** Whether the file, or a folder between, begins like what a job that didn't finish leaves behind. */
    private static boolean isHidden(Path folder, Path file) {
        for (Path part = file; part != null && !part.equals(folder); part = part.getParent()) {
            if (part.getName().startsWith("_") || part.getName().startsWith(".")) {
                return true;
            }
        }
        return false;
    }
}
