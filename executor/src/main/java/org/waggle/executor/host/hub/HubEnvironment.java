package org.waggle.executor.host.hub;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.UserEnvironment;

/**
 * The environment variables for Python clients, such as {@code huggingface_hub}. Not a record, which would print
 * tokens.
 */
public final class HubEnvironment {
    /** The variable that names a mirror of the Hub. */
    static final String ENDPOINT = "HF_ENDPOINT";

    private static final String AUTO = "auto";

    private static final Pattern VARIABLE = Pattern.compile("\\$\\{?(\\w+)}?");

    private static final Pattern SIZE = Pattern.compile("(\\d+(?:\\.\\d+)?)(?:([KMGT])I?B?)?");

    private static volatile Map<String, String> sparkSettings = Map.of();

    private final Map<String, String> variables;

    private HubEnvironment(Map<String, String> variables) {
        this.variables = Map.copyOf(variables);
    }

    /** Returns the variables of the current {@link UserEnvironment}. */
    public static HubEnvironment current() {
        return new HubEnvironment(UserEnvironment.current().variables());
    }

    /** Sets the Spark settings of the command line, which override spark-submit's system properties. */
    public static void useSparkSettings(Map<String, String> settings) {
        sparkSettings = Map.copyOf(settings);
    }

    /**
     * Returns the Python interpreter that started Waggle, then the interpreters configured for PySpark, skipping any
     * that is not installed.
     */
    public Stream<String> pythons() {
        return Stream.of(
                        first("WAGGLE_PYTHON"),
                        sparkSetting("spark.pyspark.driver.python"),
                        sparkSetting("spark.pyspark.python"),
                        first("PYSPARK_PYTHON"))
                .flatMap(name -> name.flatMap(this::program).stream())
                .distinct();
    }

    private static Optional<String> sparkSetting(String key) {
        return Optional.ofNullable(sparkSettings.getOrDefault(key, System.getProperty(key)));
    }

    /** Returns the cache that {@code huggingface_hub} uses. */
    public HubCache cache() {
        String root = first("HF_HUB_CACHE", "HUGGINGFACE_HUB_CACHE")
                .or(() -> first("HF_HOME").map(home -> home + "/hub"))
                .orElseGet(() -> userCache() + "/huggingface/hub");
        return new HubCache(Path.of(expanded(root)).toAbsolutePath().normalize());
    }

    /**
     * Returns the cache that the driver downloads models to instead of {@link #cache}, if their size is limited.
     *
     * @throws RunException if the limit is not a size
     */
    public Optional<ModelCache> limitedCache() {
        return first(ModelCache.LIMIT)
                .map(size -> new ModelCache(cache().root().resolve(ModelCache.FOLDER), bytes(size)));
    }

    /** Returns a copy whose model cache has the automatic limit, unless it has another. */
    HubEnvironment limited() {
        return with(ModelCache.LIMIT, first(ModelCache.LIMIT).orElse(AUTO));
    }

    private static OptionalLong bytes(String size) {
        if (size.equalsIgnoreCase(AUTO)) {
            return OptionalLong.empty();
        }
        Matcher parts = SIZE.matcher(size.toUpperCase(Locale.ROOT));
        if (!parts.matches()) {
            throw RunException.input("Invalid %s: %s (must be auto or a size, such as 100g)", ModelCache.LIMIT, size);
        }
        int power = parts.group(2) == null ? 0 : "KMGT".indexOf(parts.group(2)) + 1;
        return OptionalLong.of((long) Math.scalb(Double.parseDouble(parts.group(1)), 10 * power));
    }

    /** Returns a copy whose downloads write only to one folder, and keep no second copy in chunks. */
    public HubEnvironment downloadingTo(Path folder) {
        return with("HF_HUB_CACHE", folder.toString())
                .with("HF_XET_CACHE", folder.resolve("xet").toString())
                .with("HF_XET_CHUNK_CACHE_SIZE_BYTES", "0");
    }

    /** Returns the absolute folder that a variable names, or else the folder {@code name} in the user's cache. */
    public Path cacheFolder(String variable, String name) {
        String folder = first(variable).orElseGet(() -> userCache() + "/" + name);
        return Path.of(expanded(folder)).toAbsolutePath().normalize();
    }

    private String userCache() {
        return first("XDG_CACHE_HOME").orElse("~/.cache");
    }

    /** Returns whether downloads are disabled. */
    public boolean isOffline() {
        return first("HF_HUB_OFFLINE", "TRANSFORMERS_OFFLINE")
                .filter(value -> value.matches("(?i)1|on|yes|true"))
                .isPresent();
    }

    /** Returns all variables, for a child process. */
    public Map<String, String> variables() {
        return variables;
    }

    /** Returns a copy with one variable set. */
    HubEnvironment with(String name, String value) {
        Map<String, String> changed = new HashMap<>(variables);
        changed.put(name, value);
        return new HubEnvironment(changed);
    }

    /** Returns the value of the first of these variables that is set. */
    Optional<String> first(String... names) {
        return Stream.of(names)
                .map(name -> variables.getOrDefault(name, ""))
                .filter(value -> !value.isEmpty())
                .findFirst();
    }

    /** Finds a program on this environment's PATH; ProcessBuilder would search the JVM's. */
    public Optional<String> program(String name) {
        Stream<Path> candidates = name.contains(File.separator)
                ? Stream.of(Path.of(name))
                : Stream.of(first("PATH").orElse("").split(File.pathSeparator, -1))
                        .filter(folder -> !folder.isEmpty())
                        .map(folder -> Path.of(folder, name));
        return candidates
                .filter(file -> Files.isRegularFile(file) && Files.isExecutable(file))
                .map(Path::toString)
                .findFirst();
    }

    private String expanded(String path) {
        String home = first("HOME").orElseGet(() -> System.getProperty("user.home"));
        return VARIABLE.matcher(path.startsWith("~/") ? home + path.substring(1) : path)
                .replaceAll(found -> Matcher.quoteReplacement(variables.getOrDefault(found.group(1), found.group())));
    }
}
