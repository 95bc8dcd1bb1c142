package org.waggle.common.storage;

import java.io.File;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.ServiceLoader;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.waggle.common.failure.Secrets;

/**
 * The environment variables, the working folder and the umask of the user's program. A notebook changes them after its
 * JVM has started, so Python keeps the driver's up to date. Elsewhere they are the JVM's own. Not a record, which would
 * print secrets.
 */
public final class UserEnvironment {
    private static final List<VariableSource> SOURCES =
            ServiceLoader.load(VariableSource.class, VariableSource.class.getClassLoader()).stream()
                    .map(ServiceLoader.Provider::get)
                    .toList();

    private static volatile UserEnvironment current = new UserEnvironment(System.getenv(), "", Umask.OF_PROCESS);

    private final Map<String, String> variables;
    private final File folder;
    private final Umask umask;

    private UserEnvironment(Map<String, String> variables, String folder, Umask umask) {
        this.umask = umask;
        this.variables = Map.copyOf(variables);
        this.folder = new File(folder).getAbsoluteFile();
    }

    /** Returns the environment of this process, or the one last passed to {@link #use}. */
    public static UserEnvironment current() {
        return current;
    }

    /**
     * Replaces the environment.
     *
     * @param folder the working folder; empty for the JVM's
     */
    public static void use(Map<String, String> variables, String folder) {
        use(variables, folder, Umask.OF_PROCESS.bits());
    }

    /** As {@link #use(Map, String)}, for a program whose umask may not be the JVM's. */
    public static void use(Map<String, String> variables, String folder, int umask) {
        current = new UserEnvironment(variables, folder, new Umask(umask));
    }

    Umask umask() {
        return umask;
    }

    /** Returns all variables, including those of the calling thread's session. */
    public Map<String, String> variables() {
        Map<String, String> all = new HashMap<>(variables);
        SOURCES.forEach(source -> all.putAll(source.variables()));
        return all;
    }

    /** Returns the values of the session's variables, and of those that are named like a secret. */
    public List<String> secrets() {
        return Stream.concat(
                        SOURCES.stream().flatMap(source -> source.variables().values().stream()),
                        variables.keySet().stream()
                                .filter(Secrets::isSecretName)
                                .map(variables::get))
                .toList();
    }

    /** Returns the values of the variables that are named like a secret. */
    public List<String> keys() {
        return variables().entrySet().stream()
                .filter(variable -> Secrets.isSecretName(variable.getKey()))
                .map(Map.Entry::getValue)
                .toList();
    }

    /** Returns whether the working folder is no longer the JVM's. */
    public boolean hasLeftJvmFolder() {
        return !folder.equals(new File("").getAbsoluteFile());
    }

    /** Resolves a local path against the working folder. */
    public File file(String path) {
        return new File(path).isAbsolute() ? new File(path) : new File(folder, path);
    }

    /** Returns a builder for a child process with these variables, in the working folder unless that was deleted. */
    public ProcessBuilder process(String... command) {
        ProcessBuilder builder = new ProcessBuilder(command).directory(folder.isDirectory() ? folder : null);
        Map<String, String> inherited = builder.environment();
        inherited.keySet().retainAll(variables.keySet());
        variables().forEach((name, value) -> {
            // An untouched variable keeps its bytes, even if the JVM's charset cannot decode them.
            if (!value.equals(inherited.get(name))) {
                inherited.put(name, value);
            }
        });
        // Any variable of a session may be a secret, which Python workers keep out of their errors.
        inherited.put(
                "WAGGLE_SESSION_VARIABLES",
                SOURCES.stream()
                        .flatMap(source -> source.variables().keySet().stream())
                        .sorted()
                        .collect(Collectors.joining(" ")));
        return builder;
    }

    /** Returns a hash of the variables and the folder, to notice that a child process is out of date. */
    public int fingerprint() {
        return Objects.hash(new TreeMap<>(variables()).toString(), folder);
    }
}
