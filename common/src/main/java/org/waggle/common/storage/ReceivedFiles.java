package org.waggle.common.storage;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.apache.hadoop.fs.FileUtil;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.OneLine;
import org.waggle.common.failure.RunException;

/** The files that Spark has delivered to an executor. A {@link FileBundle} among them is unpacked on first use. */
public final class ReceivedFiles {
    private static final ReceivedFiles PROCESS = new ReceivedFiles(Path.of("").toAbsolutePath());

    /** Matches a session's UUID. Spark 4 delivers the files of a DataFrame's tasks into a subfolder with that name. */
    private static final Pattern SESSION = Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");

    private final Path folder;
    private final Map<String, Copy> copies = new HashMap<>();
    private final Set<Path> links = new HashSet<>();

    /** What the unpacked bundles link to, the latest first. */
    private final Deque<Path> targets = new ArrayDeque<>();

    /** Reads the files in an executor's working folder, given as an absolute path. */
    public ReceivedFiles(Path folder) {
        this.folder = folder;
    }

    /** Returns the files delivered to this process; a driver has none. */
    public static ReceivedFiles ofProcess() {
        return PROCESS;
    }

    /**
     * Closes the working folder of a standalone cluster's executor to other users. Its worker leaves it open, unlike
     * YARN, and only that worker sets this variable.
     */
    public static void keepPrivate() throws IOException {
        if (System.getenv("SPARK_EXECUTOR_DIRS") != null) {
            Umask.PRIVATE.restrict(PROCESS.folder);
        }
    }

    /**
     * An unpacked bundle.
     *
     * @param root has the driver's files under their absolute paths, so relative paths between them hold
     * @param origin see {@link FileBundle#origin}
     * @param hasSameCode whether this machine has the bundle's sources, unchanged, at the driver's paths, and no stale
     *     version of its other files
     */
    public record Copy(Path root, Path origin, boolean hasSameCode) {

        /**
         * Maps an absolute path on the driver to the path to read on this machine. The original is preferred to the
         * unpacked copy if it is readable here and the code is unchanged, since files that were not sent may be next to
         * it.
         */
        public Path locate(Path original) {
            Path copy = Path.of(root.toString(), original.toString());
            boolean isHere = hasSameCode
                    && FileBundle.smallFiles(copy).orElse(List.of()).stream()
                            .allMatch(file -> Files.isReadable(original.resolve(copy.relativize(file))));
            return isHere || !Files.exists(copy) ? original : copy;
        }
    }

    /** Returns the delivered files whose names have a prefix, sorted by name. */
    public List<Path> list(String prefix) {
        return entries(folder.toFile())
                .flatMap(entry -> SESSION.matcher(entry.getName()).matches() ? entries(entry) : Stream.of(entry))
                .filter(file -> file.getName().startsWith(prefix))
                .sorted(Comparator.comparing(File::getName))
                .map(File::toPath)
                .toList();
    }

    private static Stream<File> entries(File parent) {
        return Stream.ofNullable(parent.listFiles()).flatMap(Stream::of);
    }

    /**
     * Returns the path at which this process reads a driver's file; empty if no bundle was sent for it, or the path
     * works as written.
     */
    public synchronized Optional<Path> locate(String path) {
        return copy(path)
                .filter(copy -> !isOwn(folder.resolve(path).normalize(), copy))
                .map(copy -> copy.locate(copy.origin()));
    }

    private boolean isOwn(Path path, Copy copy) {
        return !path.equals(copy.origin())
                && Files.exists(path)
                && links.stream().noneMatch(path::startsWith);
    }

    /**
     * Returns the latest bundle of a key, if one was sent.
     *
     * @throws RunException if it cannot be unpacked
     */
    public synchronized Optional<Copy> copy(String key) {
        return list(FileBundle.prefix(key)).stream()
                .reduce((earlier, later) -> later)
                .map(archive -> copies.computeIfAbsent(archive.toFile().getName(), name -> unpack(archive)));
    }

    /** Deletes a delivered file and, if it is a bundle, its unpacked copy and the links into that. */
    public synchronized void delete(String name) throws IOException {
        list(name).stream()
                .filter(file -> file.endsWith(name))
                .map(Path::toFile)
                .forEach(FileUtil::fullyDelete);
        Copy copy = copies.remove(name);
        if (copy != null) {
            FileUtil.fullyDelete(copy.root().toFile().getParentFile());
            links.removeIf(link -> !Files.exists(link) && link.toFile().delete());
            targets.removeIf(target -> !Files.exists(target));
            // The deleted bundle may have replaced the links of others.
            for (Path target : targets) {
                if (!links.contains(folder.resolve(target.getFileName()))) {
                    link(target);
                }
            }
        }
    }

    private Copy unpack(Path archive) {
        try (ZipFile zip = new ZipFile(archive.toFile())) {
            keepPrivate();
            Path root = Files.createTempDirectory(folder, "waggle-copy-");
            for (ZipEntry entry : Collections.list(zip.entries())) {
                extract(zip, entry, root);
            }
            JsonNode index = Json.parse(Files.readAllBytes(root.resolve(FileBundle.INDEX)));
            Set<Path> sources = new HashSet<>();
            index.path("sources").forEach(source -> sources.add(Path.of(source.asText())));
            List<Path> files = originals(zip);
            boolean hasSameCode = true;
            for (Path file : files) {
                hasSameCode &= (!sources.contains(file) && isInUse(file, zip)) || isSame(file, root);
            }
            if (!hasSameCode && !sources.isEmpty()) {
                for (Path parent :
                        files.stream().map(Path::getParent).distinct().toList()) {
                    linkUnsent(parent.toFile(), root);
                }
            }
            Copy copy = new Copy(
                    root.resolve(FileBundle.FILES), Path.of(index.path("origin").asText()), hasSameCode);
            for (JsonNode original : index.path("links")) {
                Path target = copy.locate(Path.of(original.asText()));
                targets.addFirst(target);
                link(target);
            }
            return copy;
        } catch (IOException e) {
            throw new RunException(
                    FailureKind.RESOURCE,
                    "Cannot unpack the driver's files in %s: %s (an executor's working folder needs room for them)"
                            .formatted(folder, OneLine.of(e)),
                    e);
        }
    }

    private static List<Path> originals(ZipFile zip) {
        return zip.stream()
                .filter(entry -> entry.getName().startsWith(FileBundle.FILES))
                .map(entry -> Path.of(entry.getName().substring(FileBundle.FILES.length())))
                .toList();
    }

    /** A data file that was written after it was packed is no stale copy, but on shared storage, such as a log. */
    private static boolean isInUse(Path original, ZipFile archive) {
        return original.toFile().lastModified() > Long.parseLong(archive.getComment());
    }

    private static boolean isSame(Path original, Path root) throws IOException {
        return Files.isRegularFile(original)
                && Files.isReadable(original)
                && Files.mismatch(original, root.resolve(FileBundle.FILES + original)) < 0;
    }

    private static void extract(ZipFile zip, ZipEntry entry, Path root) throws IOException {
        Path file = root.resolve(entry.getName()).normalize();
        if (!file.startsWith(root)) {
            throw new IOException(entry.getName() + " is outside the archive");
        }
        Files.createDirectories(file.getParent());
        Files.copy(zip.getInputStream(entry), file);
        if (FileBundle.EXECUTABLE.equals(entry.getComment()) && !file.toFile().setExecutable(true)) {
            throw new IOException("cannot make %s executable".formatted(file));
        }
    }

    /**
     * Adds symbolic links to the unpacked copy for the entries of the folder {@code original} that were not sent. If
     * code on shared storage was edited, its copy runs instead, and still needs the large files next to the original.
     */
    private static void linkUnsent(File original, Path root) throws IOException {
        for (File entry : entries(original).filter(File::exists).toList()) {
            Path link = root.resolve(FileBundle.FILES + entry);
            if (!Files.exists(link, LinkOption.NOFOLLOW_LINKS)) {
                Files.createSymbolicLink(link, entry.toPath());
            }
        }
    }

    /**
     * Links a file into the executor's working folder, where Spark's {@code --files} would put it. An existing entry is
     * replaced only if this object created it.
     */
    private void link(Path target) throws IOException {
        Path link = folder.resolve(target.getFileName());
        if (Files.exists(target)
                && !link.equals(target)
                && (links.contains(link) || !Files.exists(link, LinkOption.NOFOLLOW_LINKS))) {
            Files.deleteIfExists(link);
            links.add(Files.createSymbolicLink(link, target));
        }
    }
}
