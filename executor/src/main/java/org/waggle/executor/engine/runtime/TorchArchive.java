package org.waggle.executor.engine.runtime;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.zip.CRC32;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.waggle.common.architecture.Script;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.JarText;

/** Builds a TorchScript archive without weights: the engine's linked Python files, and an instance of their class. */
public final class TorchArchive {
    /** The API that language models call. */
    public static final Api NETWORK_API = new Api("network_api", "architecture");

    /** The API that {@code TorchModule} calls. */
    public static final Api MODULE_API = new Api("module_api", "module");

    private static final String CALLED = "api";
    private static final String CLASS = "Script";
    private static final Pattern IMPORTED = Pattern.compile("(?m)(?<=^from )\\w+(?= import )");

    /**
     * A pickled instance whose only attribute is {@code training = True}; libtorch requires that attribute of every
     * module.
     */
    private static final String PICKLE =
            "\u0080\u0002c__torch__.%s\n%s\nq\0)\u0081q\u0001}q\u0002(X\b\0\0\0training\u0088ub."
                    .formatted(CALLED, CLASS);

    private static final String NO_CONSTANTS = "\u0080\u0002).";

    private TorchArchive() {}

    /**
     * An engine script with the entry points that Java calls. It is compiled together with a model's script.
     *
     * @param imported the module name under which it imports the model's script
     */
    record Api(String file, String imported) {}

    /**
     * Returns the engine's linked sources by file name.
     *
     * @param absent files to replace with fallbacks, because libtorch rejects a script that uses operators it lacks
     */
    public static Map<String, String> script(Set<String> absent) {
        return ScriptLinker.link(CLASS, CALLED, file -> text(file, absent));
    }

    /** Returns the linked source of a small script that imports no other. */
    static Map<String, String> probe(String file) {
        return ScriptLinker.link(CLASS, CALLED, any -> text(file));
    }

    /**
     * Links the engine's entry-point script {@code api} with a model architecture's script, and returns the sources by
     * file name.
     */
    public static Map<String, String> script(Api api, Script architecture, Set<String> absent) {
        Map<String, String> own = new HashMap<>();
        architecture.imports().forEach((module, text) -> own.put(ownName(module), withOwnNames(text, architecture)));
        own.put(api.imported(), withOwnNames(architecture.source(), architecture));
        own.put(CALLED, text(api.file()));
        return ScriptLinker.link(
                CLASS,
                CALLED,
                file -> own.computeIfAbsent(file, module -> {
                    if (!exists(module)) {
                        throw RunException.input("Missing value: module %s (pass its file to Script.of)", module);
                    }
                    return text(module, absent);
                }));
    }

    /** The engine gains modules over time, so an architecture's own may have any name, and hide those from it. */
    private static String ownName(String module) {
        return exists(module) ? "own_" + module : module;
    }

    private static String withOwnNames(String text, Script architecture) {
        return IMPORTED.matcher(text)
                .replaceAll(module ->
                        architecture.imports().containsKey(module.group()) ? ownName(module.group()) : module.group());
    }

    private static boolean exists(String file) {
        return TorchArchive.class.getResource(resource(file)) != null;
    }

    private static String resource(String file) {
        return "/torchscript/" + file + ".py";
    }

    private static String text(String file, Set<String> absent) {
        return text(absent.contains(file) ? "without_" + file : file);
    }

    /** Returns the source of one of the engine's scripts, named without {@code .py}. */
    public static String text(String file) {
        String resource = resource(file);
        if (!exists(file)) {
            throw new RunException(
                    FailureKind.INTERNAL, "Missing value: " + resource + " in the executor's jar (rebuild it)");
        }
        return JarText.of(TorchArchive.class, resource);
    }

    /**
     * Packs a script into a new temporary file, which the caller deletes.
     *
     * @throws RunException if the temporary folder cannot be written
     */
    static Path packed(Map<String, String> script) {
        try {
            Path file = Files.createTempFile("waggle-decoder", ".pt");
            try (OutputStream out = Files.newOutputStream(file)) {
                write(out, script);
            }
            return file;
        } catch (IOException e) {
            throw new RunException(
                    FailureKind.RESOURCE,
                    "Cannot write the engine's archive to %s: %s (set -Djava.io.tmpdir to a writable folder)"
                            .formatted(System.getProperty("java.io.tmpdir"), e.getMessage()),
                    e);
        }
    }

    private static void write(OutputStream out, Map<String, String> script) throws IOException {
        try (ZipOutputStream zip = new ZipOutputStream(out)) {
            zip.setMethod(ZipOutputStream.STORED);
            put(zip, "decoder/data.pkl", PICKLE.getBytes(StandardCharsets.ISO_8859_1));
            for (Map.Entry<String, String> file : script.entrySet()) {
                put(
                        zip,
                        "decoder/code/__torch__/" + file.getKey() + ".py",
                        file.getValue().getBytes(StandardCharsets.UTF_8));
            }
            put(zip, "decoder/constants.pkl", NO_CONSTANTS.getBytes(StandardCharsets.ISO_8859_1));
            put(zip, "decoder/version", "3\n".getBytes(StandardCharsets.ISO_8859_1));
        }
    }

    private static void put(ZipOutputStream zip, String name, byte[] content) throws IOException {
        CRC32 checksum = new CRC32();
        checksum.update(content);
        ZipEntry entry = new ZipEntry(name);
        entry.setSize(content.length);
        entry.setCrc(checksum.getValue());
        zip.putNextEntry(entry);
        zip.write(content);
        zip.closeEntry();
    }
}
