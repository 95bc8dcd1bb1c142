package org.waggle.executor.call.python;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.waggle.common.storage.FileBundle;
import org.waggle.common.storage.TextFiles;

/**
 * Finds the data files of Python code without running it: those that a string literal names by a relative path, beside
 * the source or in the working folder. It misses names that are computed at run time, unless their folder is named.
 */
final class PythonData {
    private static final Logger LOG = LoggerFactory.getLogger(PythonData.class);

    private final Path workingFolder;
    private final List<Path> sources = new ArrayList<>();
    private final Set<Path> named = new TreeSet<>();

    PythonData(Path workingFolder) {
        this.workingFolder = workingFolder;
    }

    void addSource(Path source) throws IOException {
        sources.add(source);
        scan(TextFiles.unchecked(Files.readAllBytes(source)), Objects.requireNonNull(source.getParent()));
    }

    /** Records the file paths that appear in source code from a folder. */
    void scan(String code, Path folder) {
        FileReferences references = FileReferences.of("", code);
        // Unlike Path, File accepts a name that the system's charset cannot encode.
        references.paths().stream()
                .flatMap(path -> Stream.of(folder, workingFolder).map(base -> new File(base.toFile(), path)))
                .filter(File::exists)
                .forEach(file -> named.add(file.toPath().normalize()));
        for (FileReferences.Glob glob : references.globs()) {
            Stream.of(folder, workingFolder).distinct().forEach(base -> addMatches(base, glob.pattern(), glob.depth()));
        }
        if (references.listsOwnFolder()) {
            addMatches(folder, "*", 1);
        }
    }

    private void addMatches(Path folder, String glob, int depth) {
        Pattern name = Pattern.compile(glob.replace(".", "\\.").replace("*", ".*"));
        // The bundle has no room for the last of these, and says so.
        visibleFiles(folder.toFile(), depth)
                .filter(file -> name.matcher(file.getName()).matches())
                .limit(FileBundle.MAX_FILES + 1L)
                .forEach(file -> named.add(file.toPath()));
    }

    private static Stream<File> visibleFiles(File entry, int depth) {
        if (entry.isFile()) {
            return Stream.of(entry);
        }
        return Stream.ofNullable(depth > 0 ? entry.listFiles(child -> !child.isHidden()) : null)
                .flatMap(Stream::of)
                .sorted()
                .flatMap(child -> visibleFiles(child, depth - 1));
    }

    /**
     * Bundles the Python sources for the executors, with as many data files as the bundle's size limit allows. Single
     * files are added first, smallest first, then folders.
     */
    FileBundle bundle(String key, Path origin) {
        Set<Path> files = new TreeSet<>(sources);
        Comparator<Path> order = Comparator.comparingLong(
                path -> Files.isDirectory(path) ? Long.MAX_VALUE : path.toFile().length());
        for (Path path :
                Stream.concat(Stream.of(origin), named.stream().sorted(order)).toList()) {
            Set<Path> more = new TreeSet<>(files);
            Optional<List<Path>> small = FileBundle.smallFiles(path);
            small.orElse(List.of()).stream()
                    .filter(file -> !("/" + path.relativize(file)).contains("/."))
                    .forEach(more::add);
            if (small.isPresent() && FileBundle.fits(more)) {
                files = more;
            } else if (named.contains(path)) {
                LOG.info("Not sending {}, which {} names: it is too large or unreadable", path, key);
            }
        }
        List<Path> links = named.stream()
                .filter(path -> path.startsWith(workingFolder) && !path.equals(workingFolder))
                .map(path ->
                        workingFolder.resolve(workingFolder.relativize(path).getName(0)))
                .toList();
        return new FileBundle(key, origin, sources, List.copyOf(files), links);
    }
}
