package org.waggle.driver.dataset.source;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.LocatedFileStatus;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.RawLocalFileSystem;
import org.apache.hadoop.fs.RemoteIterator;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.Folders;
import org.waggle.common.storage.MissingPath;
import org.waggle.common.storage.Storage;
import org.waggle.common.storage.TextFiles;
import org.waggle.common.storage.UndecodableFile;
import org.waggle.driver.dataset.imagefolder.ImageLayout;
import org.waggle.driver.dataset.imagefolder.ImageNames;
import org.waggle.driver.dataset.lake.TableFolders;
import org.waggle.driver.dataset.layout.DataFile;
import org.waggle.driver.dataset.layout.DataFile.Use;
import org.waggle.driver.dataset.layout.DatasetCard;
import org.waggle.driver.dataset.layout.FilePattern;
import org.waggle.driver.dataset.layout.FolderLayout;
import org.waggle.driver.dataset.layout.SplitName;
import org.waggle.driver.dataset.layout.StreamLogs;
import org.waggle.executor.prompt.task.DataFormat;

/**
 * Finds the files of a path: a file, a folder or a pattern. {@link FolderLayout} assigns their splits. Results are
 * sorted by path, and a path that does not exist is a {@link RunException}.
 */
public record DataFiles(Storage storage, DataFormat format) {
    private static final Pattern ESCAPED_URI =
            Pattern.compile("[A-Za-z][A-Za-z0-9+.-]*:/(?:[^%]*+%\\p{XDigit}{2})++[^%]*");

    /** Matches hidden paths, such as .git and the leftovers of unfinished jobs. */
    private static final Pattern HIDDEN = Pattern.compile("(^|/)[._]");

    /** Matches hidden paths in image folders, but not camera file names such as _DSC0001.JPG. */
    private static final Pattern HIDDEN_IMAGE = Pattern.compile("(^|/)(\\.|(__[^/]*|_temporary)/)");

    /**
     * Returns the training files under a path, or all data files if there are only validation and test splits. The
     * result is never empty.
     */
    public List<FileStatus> of(String path) {
        List<DataFile> files = readable(path);
        List<FileStatus> train = select(files, Use.TRAIN);
        return train.isEmpty() ? data(path, files) : train;
    }

    /** Returns the data files of all splits, at least one. */
    public List<FileStatus> all(String path) {
        return data(path, readable(path));
    }

    /**
     * Returns the files that {@code task.held-out} names: the held-out split of a dataset folder, else all data files.
     *
     * @param trainPath the task's own path
     */
    List<FileStatus> heldOut(String path, String trainPath) {
        List<DataFile> files = readable(path);
        List<FileStatus> split = select(files, Use.HELD_OUT);
        return !split.isEmpty() && (path.equals(trainPath) || hasTrainSplit(files)) ? split : data(path, files);
    }

    /** Returns the held-out and test files of a path that also names a train split, and else all data files. */
    List<FileStatus> forEvaluation(String path) {
        List<DataFile> files = readable(path);
        List<FileStatus> heldOut = select(files, Use.HELD_OUT);
        return heldOut.isEmpty() || !hasTrainSplit(files)
                ? data(path, files)
                : Stream.concat(
                                heldOut.stream(),
                                otherTests(path, List.of(path)).stream().flatMap(List::stream))
                        .distinct()
                        .toList();
    }

    /**
     * Returns the files of each test split that is passed over for other held-out data.
     *
     * @param heldOut the paths that {@code task.held-out} names
     */
    Collection<List<FileStatus>> otherTests(String path, List<String> heldOut) {
        return readable(path).stream()
                .filter(file ->
                        file.use() == Use.OTHER_SPLIT || (file.use() == Use.HELD_OUT && !heldOut.contains(path)))
                .filter(file -> new SplitName(file.group()).isTest())
                .collect(Collectors.groupingBy(
                        DataFile::group, TreeMap::new, Collectors.mapping(DataFile::status, Collectors.toList())))
                .values();
    }

    /** Whether the path has a validation or test split beside training files. */
    public boolean hasHeldOutSplit(String path) {
        List<DataFile> files = readable(path);
        return !select(files, Use.TRAIN).isEmpty()
                && !select(files, Use.HELD_OUT).isEmpty();
    }

    /** Refuses a folder that has only validation and test splits. */
    public void requireTrainingFiles(String path) {
        List<DataFile> files = readable(path);
        if (select(files, Use.TRAIN).isEmpty() && files.stream().anyMatch(file -> file.use() != Use.NO_DATA)) {
            throw RunException.input(
                    "Cannot train on data %s: it has only validation or test files (to train on one, name the file itself, such as %s)",
                    path, Storage.shown(data(path, files).get(0).getPath()));
        }
    }

    static boolean hasTrainSplit(List<DataFile> files) {
        return files.stream()
                .anyMatch(file -> file.use() == Use.TRAIN && !file.note().isEmpty());
    }

    /** Returns the files that hold data, of any split. */
    static List<FileStatus> data(List<DataFile> files) {
        return files.stream()
                .filter(file -> file.use() != Use.NO_DATA)
                .map(DataFile::status)
                .distinct()
                .toList();
    }

    private List<FileStatus> data(String path, List<DataFile> files) {
        List<FileStatus> data = data(files);
        if (data.isEmpty() && files.stream().anyMatch(file -> file.note().equals(StreamLogs.UNCOMMITTED))) {
            throw RunException.input("Cannot read data %s: no streaming query has committed its files", path);
        }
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

    private List<DataFile> readable(String path) {
        List<DataFile> files = list(path);
        for (DataFile file : files) {
            if (file.use() != Use.NO_DATA && file.status() instanceof UndecodableFile lost) {
                throw RunException.input("Cannot read data %s: %s", path, UndecodableFile.reason(lost.getPath()));
            }
        }
        return files;
    }

    /** Returns every non-hidden file under a path, each marked as trained on, held out or skipped. */
    List<DataFile> list(String path) {
        if (format == DataFormat.IMAGES) {
            return images(path).files();
        }
        List<FileStatus> matches = matches(path);
        Path root = root(matches);
        List<DataFile> found = matches.stream()
                .flatMap(match -> match.isDirectory()
                        ? inside(path, match).stream()
                        : Stream.of(new DataFile(match, match.getPath().getName(), Use.TRAIN, "", "")))
                .toList();
        List<DataFile> files = new ArrayList<>(FolderLayout.assignMatches(found, file -> name(root, file.status())));
        // The alternatives of a pattern may overlap, as in {en/*,*/train.jsonl}.
        Set<Map.Entry<Path, Use>> seen = new HashSet<>();
        files.removeIf(file -> !seen.add(Map.entry(file.status().getPath(), file.use())));
        files.sort(Comparator.comparing(file -> file.status().getPath().toString()));
        return files;
    }

    /** Finds the tables that contain, or lie within, the folders that a path matches. */
    TableFolders tables(String path) {
        List<FileStatus> folders = format == DataFormat.IMAGES
                ? List.of()
                : matches(path).stream().filter(FileStatus::isDirectory).toList();
        return new TableFolders(
                storage,
                folders.stream().map(FileStatus::getPath).toList(),
                folders.stream().flatMap(folder -> below(path, folder).stream()).toList());
    }

    /** Reads the path as an image folder. */
    ImageLayout images(String path) {
        return new ImageLayout(
                storage, imageFolder(path), matches(path).get(0).getPath().equals(root(path)));
    }

    /**
     * Returns the visible files of an image folder. If the path matches individual images, also includes the caption
     * and metadata files in their folders.
     */
    List<DataFile> imageFolder(String path) {
        List<FileStatus> matches = matches(path);
        Path root = root(matches);
        Stream<FileStatus> beside = matches.stream()
                .filter(match ->
                        match.isFile() && DataFormat.IMAGES.fits(match.getPath().getName()))
                .map(match -> match.getPath().getParent())
                .distinct()
                .flatMap(folder -> storage.list(folder).stream())
                .filter(file -> file.isFile()
                        && ImageNames.mayHavePrompts(file.getPath().getName()));
        return Stream.concat(beside, matches.stream().flatMap(match -> below(path, match).stream()))
                .distinct()
                .map(file -> new DataFile(file, name(root, file), Use.TRAIN, "", ""))
                .filter(file -> !HIDDEN_IMAGE.matcher(file.name()).find())
                .sorted(Comparator.comparing(DataFile::name))
                .toList();
    }

    /**
     * Returns the folder that a path names or, for a file or pattern, the innermost folder that contains all matches.
     */
    Path root(String path) {
        return root(matches(path));
    }

    private static Path root(List<FileStatus> matches) {
        FileStatus first = matches.get(0);
        Path root = first.isDirectory() && matches.size() == 1
                ? first.getPath()
                : first.getPath().getParent();
        for (FileStatus match : matches) {
            while (!root.isRoot() && !Folders.contains(root, match.getPath())) {
                root = root.getParent();
            }
        }
        return root;
    }

    /** Returns the files and folders that a path or pattern names, at least one. */
    List<FileStatus> matches(String path) {
        try {
            List<FileStatus> named = named(path);
            if (named.isEmpty() && ESCAPED_URI.matcher(path).matches()) {
                // Hadoop reads %20 literally, while Path.toUri() and Python's as_uri() use it for a space.
                named = named(URLDecoder.decode(path.replace("+", "%2B"), StandardCharsets.UTF_8));
            }
            if (named.isEmpty()) {
                throw missing(path);
            }
            return named;
        } catch (IOException e) {
            throw unreadable(path, e);
        }
    }

    private RunException unreadable(String path, IOException e) {
        return e instanceof FileNotFoundException
                ? missing(path)
                : new RunException(FailureKind.RESOURCE, "Cannot read data %s: %s".formatted(path, e.getMessage()), e);
    }

    private RunException missing(String path) {
        return RunException.input("Cannot read data %s: %s", path, MissingPath.reason(path, qualified(storage, path)));
    }

    /** Returns a glob's matches or, if none, the file with that literal name, such as {@code train[1].jsonl}. */
    private List<FileStatus> named(String path) throws IOException {
        Path pattern = qualified(storage, path);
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

    static Path qualified(Storage storage, String path) {
        // A scheme is followed by a slash: another colon belongs to a name.
        int colon = path.indexOf(':');
        boolean isName = colon >= 0 && path.lastIndexOf('/', colon) < 0 && !path.startsWith("/", colon + 1);
        return storage.qualified(isName ? "./" + path : path);
    }

    /** Returns a file, or all files below a folder. */
    private List<FileStatus> below(String path, FileStatus top) {
        if (!top.isDirectory()) {
            return List.of(top);
        }
        List<FileStatus> files = new ArrayList<>();
        try {
            FileSystem fileSystem = storage.fileSystem(top.getPath());
            if (fileSystem instanceof RawLocalFileSystem) {
                // Here listFiles would start a process for each file, to learn its permissions.
                Stream.of(fileSystem.listStatus(top.getPath())).forEach(child -> files.addAll(below(path, child)));
                return files;
            }
            // One recursive listing, which object stores answer without a request for each subfolder.
            RemoteIterator<LocatedFileStatus> all = fileSystem.listFiles(top.getPath(), true);
            while (all.hasNext()) {
                files.add(all.next());
            }
            return files;
        } catch (IOException e) {
            throw unreadable(path, e);
        }
    }

    /** Returns the path of a file below a folder. */
    static String name(Path folder, FileStatus file) {
        return file.getPath().toUri().getPath().split("/", folder.depth() + 2)[folder.depth() + 1];
    }

    private List<DataFile> inside(String path, FileStatus folder) {
        List<FileStatus> all = below(path, folder);
        List<DataFile> files = all.stream()
                .map(file -> new DataFile(file, name(folder.getPath(), file), Use.TRAIN, "", ""))
                .filter(file -> !HIDDEN.matcher(file.name()).find())
                .toList();
        List<DatasetCard.Config> configs = files.stream()
                .filter(file -> file.name().equals(DatasetCard.FILE))
                .map(file -> file.status().getPath())
                .flatMap(card ->
                        DatasetCard.configs(Storage.shown(card), TextFiles.unchecked(storage.read(card))).stream())
                .toList();
        return new FolderLayout(format, configs)
                .assign(files).stream().map(new StreamLogs(storage, all)::apply).toList();
    }
}
