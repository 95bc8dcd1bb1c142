package org.waggle.driver.dataset.layout;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.hadoop.fs.GlobPattern;
import org.jspecify.annotations.Nullable;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.TextFiles;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;
import org.yaml.snakeyaml.error.YAMLException;

/** Reads the {@code configs} in the YAML header of a hub dataset's README.md. */
public final class DatasetCard {
    public static final String FILE = "README.md";

    private static final Pattern HEADER = Pattern.compile("\\A\\s*+---[ \\t]*\\R(.*?)\\R---", Pattern.DOTALL);

    private DatasetCard() {}

    /**
     * Files of one split.
     *
     * @param split empty if the file names decide
     * @param pattern a glob, relative to the dataset's folder
     */
    record SplitFiles(String split, String pattern) {
        boolean matches(String path) {
            // Hadoop's * also matches a slash.
            return path.equals(pattern)
                    || ((pattern.contains("**") || depth(pattern) == depth(path))
                            && new GlobPattern(pattern.replaceAll("\\*\\*/?\\*?", "*")).matches(path));
        }

        private static long depth(String path) {
            return path.chars().filter(letter -> letter == '/').count();
        }
    }

    /** A configuration (subset) of the dataset. */
    public record Config(String name, boolean isDefault, List<SplitFiles> files) {
        /** Returns the split of a file; empty if the file is not in this configuration. */
        public Optional<SplitName> split(String path) {
            return split(path, SplitName::of);
        }

        /** Like {@link #split(String)}, with the reader of the splits that the card leaves to the paths. */
        Optional<SplitName> split(String path, Function<String, SplitName> named) {
            return files.stream()
                    .filter(each -> each.matches(path))
                    .findFirst()
                    .map(each -> each.split().isEmpty() ? named.apply(path) : new SplitName(each.split()));
        }
    }

    /**
     * Returns the configurations in the card's order; none if it declares none.
     *
     * @param file the card's path, for messages
     * @throws RunException if it declares configurations that cannot be parsed
     */
    public static List<Config> configs(String file, String text) {
        Matcher header = HEADER.matcher(text);
        if (!header.find() || !header.group(1).contains("configs:")) {
            return List.of();
        }
        TextFiles.fault(header.group()).ifPresent(fault -> {
            throw RunException.input("Cannot read data %s: %s", file, fault);
        });
        try {
            Object card = new Yaml(new SafeConstructor(new LoaderOptions())).load(header.group(1));
            return items(value(card, "configs")).stream()
                    .filter(Map.class::isInstance)
                    .map(DatasetCard::config)
                    .toList();
        } catch (YAMLException e) {
            throw RunException.input(
                    "Cannot read data %s: its header is not valid YAML (fix it, or name the data files themselves)",
                    file);
        }
    }

    private static Config config(Object config) {
        String folder = text(value(config, "data_dir"));
        String prefix = folder.isEmpty() || folder.endsWith("/") ? folder : folder + "/";
        List<SplitFiles> files = new ArrayList<>();
        for (Object entry : items(Objects.requireNonNullElse(value(config, "data_files"), "**"))) {
            for (Object pattern : items(entry instanceof Map ? value(entry, "path") : entry)) {
                files.add(new SplitFiles(text(value(entry, "split")), glob(prefix + text(pattern))));
            }
        }
        return new Config(text(value(config, "config_name")), Objects.equals(value(config, "default"), true), files);
    }

    /** Escapes all but wildcards and simple character classes, so that every pattern compiles. */
    private static String glob(String pattern) {
        return pattern.replaceFirst("^\\./", "").replaceAll("[\\\\{}]|\\[(?!(?:0-9|a-z|\\w)+])", "\\\\$0");
    }

    private static @Nullable Object value(@Nullable Object node, String key) {
        return node instanceof Map<?, ?> map ? map.get(key) : null;
    }

    private static String text(@Nullable Object node) {
        return node instanceof String || node instanceof Number ? node.toString() : "";
    }

    private static List<?> items(@Nullable Object node) {
        return node instanceof List<?> list ? list : Stream.ofNullable(node).toList();
    }
}
