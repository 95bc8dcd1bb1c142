package org.waggle.common.architecture;

import java.io.IOException;
import java.io.InputStream;
import java.io.Serializable;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import org.waggle.common.failure.RunException;

/**
 * The TorchScript source of a forward pass, which defines {@code embed}, {@code layer} and {@code finish}. It travels
 * to executors as text, and each JVM compiles it on first use.
 *
 * @param name the file's name, for messages
 * @param source the file's text
 * @param imports the text of each module that it imports besides the engine's, by module name
 */
public record Script(String name, String source, Map<String, String> imports) implements Serializable {
    public Script {
        imports = Map.copyOf(imports);
    }

    /**
     * Reads a script and the modules that it imports, by {@link Class#getResource} names such as {@code gpt2.py}.
     *
     * @throws RunException if a resource is missing
     */
    public static Script of(Class<?> owner, String resource, String... imports) {
        Map<String, String> modules = new HashMap<>();
        for (String module : imports) {
            modules.put(fileName(module).replaceFirst("\\.py$", ""), read(owner, module));
        }
        return new Script(fileName(resource), read(owner, resource), modules);
    }

    @Override
    public String toString() {
        return name;
    }

    private static String fileName(String resource) {
        return resource.substring(resource.lastIndexOf('/') + 1);
    }

    private static String read(Class<?> owner, String resource) {
        try (InputStream in = owner.getResourceAsStream(resource)) {
            if (in == null) {
                throw RunException.input(
                        "Cannot read %s: %s has no such resource (add it to the jar)", resource, owner.getName());
            }
            return new String(in.readAllBytes(), StandardCharsets.UTF_8).replace("\r\n", "\n");
        } catch (IOException e) {
            throw RunException.input("Cannot read %s of %s: %s", resource, owner.getName(), e);
        }
    }
}
