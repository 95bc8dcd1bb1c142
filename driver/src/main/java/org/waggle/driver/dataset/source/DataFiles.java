package org.waggle.driver.dataset.source;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.LocatedFileStatus;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.RemoteIterator;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.Storage;
import org.waggle.driver.dataset.source.DataFile.Use;
import org.waggle.executor.task.DataFormat;

/**
 * Finds the files of a path: a file, a folder or a pattern. Only folders have splits; see {@link FolderLayout}. Results
 * are sorted by path, and a path that does not exist is a {@link RunException}.
 */
public record DataFiles(Storage storage, DataFormat format) {
    private static final Pattern ESCAPED_URI =
            Pattern.compile("[A-Za-z][A-Za-z0-9+.-]*:/(?:[^%]*+%\\p{XDigit}{2})++[^%]*");

    /** Such as .git, and what an unfinished job leaves behind. */
    private static final Pattern HIDDEN = Pattern.compile("(^|/)[._]");

    /** Returns the training files, at least one; all data files if there are only validation and test splits. */
    public List<FileStatus> of(String path) {
        List<DataFile> files = list(path);
        List<FileStatus> train = select(files, Use.TRAIN);
        return train.isEmpty() ? data(path, files) : train;
    }

    /** Returns the data files of all splits, at least one. */
    public List<FileStatus> all(String path) {
        return data(path, list(path));
    }

    /**
     * Returns the files that {@code task.held-out} names: the held-out split of a dataset folder, else all data files.
     *
     * @param trainPath the task's own path
     */
    List<FileStatus> heldOut(String path, String trainPath) {
        List<DataFile> files = list(path);
        List<FileStatus> split = select(files, Use.HELD_OUT);
        return !split.isEmpty() && (path.equals(trainPath) || hasTrainSplit(files)) ? split : data(path, files);
    }

    /** Whether the path has a validation or test split beside training files. */
    public boolean hasHeldOutSplit(String path) {
        List<DataFile> files = list(path);
        return !select(files, Use.TRAIN).isEmpty()
                && !select(files, Use.HELD_OUT).isEmpty();
    }

    /** Refuses a folder that has only validation and test splits. */
    public void requireTrainingFiles(String path) {
        List<DataFile> files = list(path);
        if (select(files, Use.TRAIN).isEmpty()) {
            throw RunException.input(
                    "Cannot train on data %s: it has only validation or test files (to train on one, name the file itself, such as %s)",
                    path, Storage.shown(data(path, files).get(0).getPath()));
        }
    }

    static boolean hasTrainSplit(List<DataFile> files) {
        return files.stream()
                .anyMatch(file -> file.use() == Use.TRAIN && !file.note().isEmpty());
    }

    private List<FileStatus> data(String path, List<DataFile> files) {
        List<FileStatus> data = files.stream()
                .filter(file -> file.use() != Use.NO_DATA)
                .map(DataFile::status)
                .toList();
        if (data.isEmpty()) {
            throw RunException.input(
                    "Cannot read data %s: no file in it ends in %s (see format)",
                    path, String.join(" or ", format.endings()));
        }
        return data;
    }

    private static List<FileStatus> select(List<DataFile> files, Use use) {
        return files.stream()
                .filter(file -> file.use() == use)
                .map(DataFile::status)
                .toList();
    }

    /** Returns every visible file of the path with its use, the skipped ones included. */
    List<DataFile> list(String path) {
        try {
            List<FileStatus> named = named(path);
            if (named.isEmpty() && ESCAPED_URI.matcher(path).matches()) {
                // Hadoop reads %20 literally, while Path.toUri() and Python's as_uri() mean a blank.
                named = named(URLDecoder.decode(path.replace("+", "%2B"), StandardCharsets.UTF_8));
            }
            if (named.isEmpty()) {
                throw missing(path);
            }
            List<DataFile> files = new ArrayList<>();
            for (FileStatus status : named) {
                files.addAll(
                        status.isDirectory()
                                ? inside(status.getPath())
                                : List.of(new DataFile(status, status.getPath().getName(), Use.TRAIN, "")));
            }
            files.sort(Comparator.comparing(file -> file.status().getPath().toString()));
            return files;
        } catch (FileNotFoundException e) {
            throw missing(path);
        } catch (IOException e) {
            throw new RunException(FailureKind.RESOURCE, "Cannot read data %s: %s".formatted(path, e.getMessage()), e);
        }
    }

    private static RunException missing(String path) {
        return RunException.input("Cannot read data %s: there is no such file or folder", path);
    }

    /** Returns what a pattern matches; else the file of that very name, such as {@code train[1].jsonl}. */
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

    private List<DataFile> inside(Path folder) throws IOException {
        List<DataFile> files = new ArrayList<>();
        // One recursive listing, which object stores answer without a request for each subfolder.
        RemoteIterator<LocatedFileStatus> all = storage.fileSystem(folder).listFiles(folder, true);
        while (all.hasNext()) {
            FileStatus file = all.next();
            String name = file.getPath().toUri().getPath().split("/", folder.depth() + 2)[folder.depth() + 1];
            if (!HIDDEN.matcher(name).find()) {
                files.add(new DataFile(file, name, Use.TRAIN, ""));
            }
        }
        List<DatasetCard.Config> configs = files.stream()
                .filter(file -> file.name().equals(DatasetCard.FILE))
                .map(file -> file.status().getPath())
                .flatMap(card ->
                        DatasetCard.configs(Storage.shown(card), new String(storage.read(card), StandardCharsets.UTF_8))
                                .stream())
                .toList();
        return new FolderLayout(format, configs).assign(files);
    }
}
