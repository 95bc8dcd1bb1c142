package org.waggle.executor.call.python;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.Serializable;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;
import org.apache.commons.codec.digest.DigestUtils;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.FileBundle;
import org.waggle.common.storage.Json;
import org.waggle.common.storage.ReceivedFiles;
import org.waggle.common.storage.UserEnvironment;

/**
 * The user's Python code as a run stores it and executors receive it. Nothing here runs or unpickles it.
 *
 * @param archive a zip file of {@code manifest.json}, the user's sources, and {@code function.pkl} for pickled
 *     callables
 */
public record PythonCode(byte[] archive) implements Serializable {
    /** Matches the files that {@link #read} accepts. */
    public static final String FILE = "[^\\x00]*\\.(py|pkl|zip)";

    private static final String MANIFEST = "manifest.json";
    private static final String EXECUTABLE = "executable";
    private static final String ROOTS = "roots";

    /**
     * Packs a local file: Python source, a pickle of the Python package, or an archive that a run has stored.
     *
     * @throws RunException if it is missing or damaged
     */
    public static PythonCode read(String file) {
        Path path = UserEnvironment.current().file(file).toPath().normalize();
        try {
            byte[] content = Files.readAllBytes(path);
            if (file.endsWith(".zip")) {
                return checked(content, file);
            }
            return file.endsWith(".pkl") ? ofPickle(content) : ofSource(path);
        } catch (NoSuchFileException e) {
            throw RunException.input("Cannot read the Python file %s: no such file", path);
        } catch (IOException e) {
            throw RunException.input("Cannot read the Python file %s: %s", path, String.valueOf(e.getMessage()));
        }
    }

    /**
     * Returns a stored archive after validating its checksums.
     *
     * @param file names it in messages
     * @throws RunException if it is damaged
     */
    public static PythonCode checked(byte[] archive, String file) {
        PythonCode code = new PythonCode(archive);
        try {
            code.entries();
            return code;
        } catch (UncheckedIOException e) {
            throw RunException.input(
                    "Cannot read %s: it is corrupt, or not code that a run stored (restore the file)", file);
        }
    }

    /**
     * Returns " of FILE" for error messages. Returns the empty string for a pickle, whose temporary file name would
     * mean nothing to the user.
     */
    public static String origin(String file) {
        return file.endsWith(".pkl") ? "" : " of " + file;
    }

    private static PythonCode ofSource(Path file) throws IOException {
        Path folder = Objects.requireNonNull(file.getParent());
        ObjectNode manifest = JsonNodeFactory.instance.objectNode().put("file", file.toString());
        manifest.put(EXECUTABLE, ownPython());
        Path root = LocalImports.rootOf(file);
        String source = root.relativize(file).toString();
        manifest.putArray(ROOTS).add(root.toString());
        if (!root.equals(folder)) {
            manifest.put("source", source).withArray(ROOTS).add(folder.toString());
        }
        List<String> files = LocalImports.filesOf(root.relativize(folder).toString());
        files.add(source);
        return packed(manifest, LocalImports.collect(roots(manifest), files));
    }

    private static PythonCode ofPickle(byte[] content) throws IOException {
        int end = IntStream.range(0, content.length)
                .filter(i -> content[i] == '\n')
                .findFirst()
                .orElse(0);
        if (end == 0 || content[0] != '{') {
            throw new IOException(
                    "it was not written by Waggle (pass the function itself as reward=, or name a .py file)");
        }
        JsonNode manifest = Json.parse(Arrays.copyOf(content, end));
        List<String> files = new ArrayList<>();
        manifest.path("modules").forEach(module -> files.addAll(LocalImports.filesOf(module.asText())));
        SortedMap<String, byte[]> entries = LocalImports.collect(roots(manifest), files);
        entries.put("function.pkl", Arrays.copyOfRange(content, end + 1, content.length));
        return packed(manifest, entries);
    }

    private static PythonCode packed(JsonNode manifest, SortedMap<String, byte[]> files) throws IOException {
        // The manifest comes last, so a truncated archive lacks it.
        Map<String, byte[]> entries = new LinkedHashMap<>(files);
        entries.put(MANIFEST, Json.page(manifest));
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ZipOutputStream zip = new ZipOutputStream(bytes)) {
            for (Map.Entry<String, byte[]> file : entries.entrySet()) {
                ZipEntry entry = new ZipEntry(file.getKey());
                entry.setTimeLocal(LocalDateTime.of(2000, 1, 1, 0, 0));
                zip.putNextEntry(entry);
                zip.write(file.getValue());
            }
        }
        return new PythonCode(bytes.toByteArray());
    }

    /**
     * Returns whether this archive and {@code other} have the same sources and pickle, wherever they were read from.
     */
    public boolean hasSameCode(PythonCode other) {
        Map<String, byte[]> others = other.entries();
        return entries().entrySet().stream()
                .allMatch(entry ->
                        entry.getKey().equals(MANIFEST) || Arrays.equals(entry.getValue(), others.get(entry.getKey())));
    }

    /** Returns whether a function of this code may read a keyword; see {@link KeywordSearch}. */
    public boolean mayRead(String function, String keyword) {
        return whyNotStored().isPresent() || new KeywordSearch(manifest(), entries()).mayRead(function, keyword);
    }

    /** Returns why the archive lacks its function, which then only its script can call; empty if it has it. */
    public Optional<String> whyNotStored() {
        return Optional.ofNullable(manifest().get("unsent")).map(JsonNode::asText);
    }

    /** Returns the SHA-256 of the sources and the pickle, in hexadecimal, wherever they were read from. */
    public String digest() {
        MessageDigest digest = DigestUtils.getSha256Digest();
        // Of a function that could not be pickled, there is only the fingerprint in the manifest.
        boolean hasCode = whyNotStored().isEmpty();
        entries().forEach((name, content) -> digest.update(hasCode && name.equals(MANIFEST) ? new byte[0] : content));
        return HexFormat.of().formatHex(digest.digest());
    }

    /**
     * Returns the driver's files that this code uses: the originals of its sources, and the data files that they name.
     *
     * @param file the code's file as the recipe names it
     */
    public FileBundle files(String file) throws IOException {
        JsonNode manifest = readManifest();
        Path workingFolder = UserEnvironment.current().file("").toPath();
        Path origin = workingFolder.resolve(file).normalize();
        Optional<Upload> upload = Upload.around(origin);
        if (upload.isPresent()) {
            return upload.get().bundle(file, origin);
        }
        PythonData data = new PythonData(workingFolder);
        for (String name : entries().keySet()) {
            Optional<Path> source = roots(manifest).stream()
                    .map(root -> root.resolve(name))
                    .filter(Files::isReadable)
                    .findFirst();
            if (name.endsWith(".py") && source.isPresent()) {
                data.addSource(source.get());
            }
        }
        manifest.path("lines").forEach(lines -> lines.forEach(line -> data.scan(line.asText(), workingFolder)));
        return data.bundle(file, origin);
    }

    /**
     * Returns this code, redirected to the received copies of its {@link #files} if this machine lacks the originals.
     */
    PythonCode located(String file) {
        return ReceivedFiles.ofProcess()
                .copy(file)
                .filter(copy -> !copy.hasSameCode())
                .map(this::in)
                .orElse(this);
    }

    private PythonCode in(ReceivedFiles.Copy copy) {
        try {
            ObjectNode manifest = (ObjectNode) manifest();
            List<Path> roots = roots(manifest);
            ArrayNode moved = manifest.putArray(ROOTS);
            Stream.concat(roots.stream().map(copy::locate), roots.stream())
                    .distinct()
                    .forEach(root -> moved.add(root.toString()));
            if (manifest.has("file")) {
                manifest.put(
                        "file",
                        copy.locate(Path.of(manifest.path("file").asText())).toString());
            }
            return packed(manifest, new TreeMap<>(entries()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private JsonNode manifest() {
        try {
            return readManifest();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private JsonNode readManifest() throws IOException {
        return Json.parse(Objects.requireNonNull(entries().get(MANIFEST)));
    }

    private static List<Path> roots(JsonNode manifest) {
        List<Path> roots = new ArrayList<>();
        manifest.path(ROOTS).forEach(root -> roots.add(Path.of(root.asText())));
        return roots;
    }

    /**
     * Returns the Python interpreter that the driver used when it packed the code, if that interpreter exists on this
     * machine.
     */
    Optional<String> driverPython() {
        return installed(manifest().path(EXECUTABLE).asText());
    }

    /** Returns the interpreter of the Python package or command that started this JVM; empty if there is none. */
    public static String ownPython() {
        Map<String, String> variables = UserEnvironment.current().variables();
        return installed(variables.getOrDefault("PYSPARK_DRIVER_PYTHON", ""))
                .or(() -> installed(variables.getOrDefault("WAGGLE_PYTHON", "")))
                .orElse("");
    }

    private static Optional<String> installed(String program) {
        // PYSPARK_DRIVER_PYTHON may also name jupyter or ipython.
        return Optional.of(program)
                .filter(python -> python.matches(".*/python[^/]*") && Files.isExecutable(Path.of(python)));
    }

    private Map<String, byte[]> entries() {
        Map<String, byte[]> entries = new TreeMap<>();
        try (ZipInputStream zip = new ZipInputStream(new ByteArrayInputStream(archive))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                entries.put(entry.getName(), zip.readAllBytes());
            }
            if (!entries.containsKey(MANIFEST)) {
                throw new IOException("it has no " + MANIFEST);
            }
            return entries;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
