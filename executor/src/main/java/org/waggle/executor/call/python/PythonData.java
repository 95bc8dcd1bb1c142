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
    private final Set<Path> globbed = new TreeSet<>();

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
        List<Path> folders = new ArrayList<>();
        for (String path : references.paths()) {
            // Unlike Path, File accepts a name that the system's charset cannot encode.
            List<Path> found = Stream.of(folder, workingFolder)
                    .map(base -> new File(base.toFile(), path))
                    .filter(File::exists)
                    .map(file -> file.toPath().normalize())
                    .toList();
            named.addAll(found);
            found.stream().filter(Files::isDirectory).forEach(folders::add);
            if (!found.isEmpty()
                    && Pattern.compile("[\"'/]" + Pattern.quote(path) + "/[\\w.-]*\\*")
                            .matcher(code)
                            .find()) {
                globbed.addAll(found);
            }
        }
        for (FileReferences.Glob glob : references.globs()) {
            List<Path> beside = matches(Stream.of(folder, workingFolder), glob);
            named.addAll(beside);
            // The pattern is probably meant for a named folder that has matches, and not for a dataset beside the code.
            List<Path> inNamed = matches(folders.stream(), glob);
            globbed.addAll(inNamed.isEmpty() ? beside : inNamed);
        }
        if (references.listsOwnFolder()) {
            named.addAll(matches(Stream.of(folder), new FileReferences.Glob("*", 1)));
        }
    }

    private static List<Path> matches(Stream<Path> folders, FileReferences.Glob glob) {
        Pattern name = Pattern.compile(glob.pattern().replace(".", "\\.").replace("*", ".*"));
        // The bundle has no room for the last of these, and says so.
        return folders.distinct()
                .flatMap(folder -> visibleFiles(folder.toFile(), glob.depth())
                        .filter(file -> name.matcher(file.getName()).matches())
                        .limit(FileBundle.MAX_FILES + 1L))
                .map(File::toPath)
                .toList();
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
        Set<Path> leftOut = new TreeSet<>();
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
                leftOut.add(path);
                LOG.info("Not sending {}, which {} names: it is too large or unreadable", path, key);
            }
        }
        List<Path> links = named.stream()
                .filter(path -> path.startsWith(workingFolder) && !path.equals(workingFolder))
                .map(path ->
                        workingFolder.resolve(workingFolder.relativize(path).getName(0)))
                .toList();
        List<Path> sent = List.copyOf(files);
        List<Path> unsent = globbed.stream()
                .filter(path -> !sent.contains(path) && (Files.isRegularFile(path) || leftOut.contains(path)))
                .toList();
        return new FileBundle(key, origin, sources, sent, links, unsent);
    }
}
