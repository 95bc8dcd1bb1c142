package org.waggle.common.storage;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/**
 * Local files of the driver that are sent to executors in one archive, which {@link ReceivedFiles} unpacks. All paths
 * are absolute and normalized.
 *
 * @param key the name by which executors look up the bundle
 * @param origin the file or folder that the key refers to
 * @param sources source code files; an executor uses the copies unless it has identical files at the same paths
 * @param files all regular files that are copied, including the sources
 * @param links entries of the driver's working folder that code may open by a relative name
 * @param unsent files and folders that code globs, but that do not fit; without them it would find too few files
 */
public record FileBundle(
        String key, Path origin, List<Path> sources, List<Path> files, List<Path> links, List<Path> unsent) {
    /** Maximum total size of a bundle's files, in bytes. */
    public static final long MAX_BYTES = 64L << 20;

    /** Maximum number of files in a bundle. */
    public static final int MAX_FILES = 1000;

    static final String INDEX = "index.json";
    static final String FILES = "files";
    static final String EXECUTABLE = "executable";

    public FileBundle {
        sources = List.copyOf(sources);
        files = files.stream().distinct().sorted().toList();
        links = links.stream().distinct().sorted().toList();
        unsent = List.copyOf(unsent);
    }

    /** Creates a bundle that lacks nothing. */
    public FileBundle(String key, Path origin, List<Path> sources, List<Path> files, List<Path> links) {
        this(key, origin, sources, files, links, List.of());
    }

    /**
     * Creates a bundle without source code or links. If {@code files} is empty, it only gives executors the path
     * {@code origin} on the driver.
     */
    public FileBundle(String key, Path origin, List<Path> files) {
        this(key, origin, List.of(), files, List.of());
    }

    /**
     * Lists the regular files at or below a path; empty if they exceed a bundle's size or file count limit, or if any
     * is unreadable.
     */
    public static Optional<List<Path>> smallFiles(Path path) {
        try (Stream<Path> below = Files.walk(path, FileVisitOption.FOLLOW_LINKS)) {
            return Optional.of(below.filter(Files::isRegularFile)
                            .limit(MAX_FILES + 1L)
                            .toList())
                    .filter(files -> fits(files) && files.stream().allMatch(Files::isReadable));
        } catch (IOException | UncheckedIOException e) {
            return Optional.empty();
        }
    }

    /** Returns whether files are within the limits of a bundle. */
    public static boolean fits(Collection<Path> files) {
        return files.size() <= MAX_FILES
                && files.stream().mapToLong(file -> file.toFile().length()).sum() <= MAX_BYTES;
    }

    static String prefix(String key) {
        return "waggle-files-%s-".formatted(UUID.nameUUIDFromBytes(key.getBytes(StandardCharsets.UTF_8)));
    }

    /**
     * Writes this bundle's archive into a folder under the next version number for its key. Versions are needed because
     * Spark cannot replace a file that it has already sent.
     *
     * @return the archive; empty if it equals the folder's latest version
     */
    public Optional<Path> writeNext(Path folder) throws IOException {
        int version = 0;
        while (Files.exists(archive(folder, version))) {
            version++;
        }
        Path draft = Files.createDirectories(folder).resolve("draft");
        String packedMillis = Long.toString(System.currentTimeMillis());
        write(draft, packedMillis);
        // The time of packing is an archive's comment, which comes last and makes no new version.
        long differs = version == 0 ? 0 : Files.mismatch(draft, archive(folder, version - 1));
        if (differs < 0 || differs >= Files.size(draft) - packedMillis.length()) {
            Files.delete(draft);
            return Optional.empty();
        }
        return Optional.of(Files.move(draft, archive(folder, version)));
    }

    private Path archive(Path folder, int version) {
        return folder.resolve(String.format(Locale.ROOT, "%s%06d", prefix(key), version));
    }

    private void write(Path archive, String comment) throws IOException {
        ObjectNode index = JsonNodeFactory.instance.objectNode().put("origin", origin.toString());
        sources.forEach(source -> index.withArray("sources").add(source.toString()));
        links.forEach(link -> index.withArray("links").add(link.toString()));
        try (ZipOutputStream zip = new ZipOutputStream(new BufferedOutputStream(Files.newOutputStream(archive)))) {
            zip.setComment(comment);
            zip.putNextEntry(entry(INDEX, ""));
            zip.write(Json.page(index));
            for (Path file : files) {
                try (InputStream in = Files.newInputStream(file)) {
                    zip.putNextEntry(entry(FILES + file, Files.isExecutable(file) ? EXECUTABLE : ""));
                    in.transferTo(zip);
                } catch (NoSuchFileException e) {
                    // A folder that code merely mentions may be in use, such as that of the runs.
                    if (file.startsWith(origin) || sources.contains(file)) {
                        throw e;
                    }
                }
            }
        }
    }

    /** Creates a zip entry with a fixed timestamp, so that identical files give identical archives. */
    private static ZipEntry entry(String name, String comment) {
        ZipEntry entry = new ZipEntry(name);
        entry.setTimeLocal(LocalDateTime.of(2000, 1, 1, 0, 0));
        entry.setComment(comment);
        return entry;
    }
}
