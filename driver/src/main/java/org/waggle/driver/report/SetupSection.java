package org.waggle.driver.report;

import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.waggle.driver.report.chart.Page;
import org.waggle.executor.prompt.task.Table;

/**
 * Names a run's models, data and rewards. It reads the recipe as plain keys, so it loads no plugin or user code.
 *
 * @param keys the recipe as {@code RecipeKeys} flattens it
 */
record SetupSection(SortedMap<String, String> keys) {
    private static final String SCOPE = "(?:(?:phases|nodes)\\.[^.]+\\.)?";

    String html(String checkpoint) {
        List<String> models = components("models\\.[^.]+").toList();
        return "<dl class=\"setup\">\n"
                + row("Job", Stream.of(type("job")))
                + row("Model", models.stream().map(path -> (models.size() > 1 ? name(path) + ": " : "") + model(path)))
                + row(
                        "Data",
                        components(SCOPE + "task")
                                .filter(path -> !type(path).equals("recipe"))
                                .map(this::data))
                + row("Environment", Stream.of(type("environment")).filter(type -> !type.equals("none")))
                + row("Rewards", components(SCOPE + "rewards\\.[^.]+").map(this::reward))
                + row("Checkpoint", Stream.of(checkpoint))
                + "</dl>\n";
    }

    boolean hasModels() {
        return keys.keySet().stream().anyMatch(key -> key.startsWith("models."));
    }

    private static String row(String name, Stream<String> values) {
        String text = values.distinct().collect(Collectors.joining(" · "));
        return text.isEmpty() ? "" : Page.fact(name, text, "");
    }

    private String model(String path) {
        String source = first(path, "path")
                .or(() -> first(path, "model").map(other -> "copy of " + other))
                .orElse(type(path));
        return source
                + first(path, "adapter.rank").map(rank -> ", LoRA rank " + rank).orElse("");
    }

    private String data(String path) {
        if (!type(path + ".task").isEmpty()) {
            return "%s (%s)".formatted(data(path + ".task"), type(path));
        }
        return first(path, "path", "name")
                .map(name -> Table.isDataFrame(name) ? dataFrame(path) : name)
                .orElse(type(path));
    }

    /** Describes a DataFrame by its columns, because the name of its temporary view means nothing to a reader. */
    private String dataFrame(String path) {
        return components(Pattern.quote(path) + "\\.columns\\.[^.]+")
                .map(this::type)
                .distinct()
                .collect(Collectors.joining(", ", "Spark DataFrame (", ")"));
    }

    private String reward(String path) {
        String details = Stream.concat(
                        Stream.of(type(path)),
                        first(path, "model", "function", "class", "url", "reward.model", "reward.type", "reward")
                                .stream())
                .filter(detail -> !detail.equals(name(path)))
                .collect(Collectors.joining(": "));
        return details.isEmpty() ? name(path) : "%s (%s)".formatted(name(path), details);
    }

    private Stream<String> components(String pattern) {
        return keys.keySet().stream()
                .map(key -> key.replaceFirst("\\.type$", ""))
                .filter(Pattern.compile(pattern).asMatchPredicate());
    }

    private String type(String path) {
        return first(path, "type").orElse(keys.getOrDefault(path, ""));
    }

    private Optional<String> first(String path, String... names) {
        return Stream.of(names)
                .map(name -> keys.getOrDefault(path + "." + name, ""))
                .filter(value -> !value.isEmpty())
                .findFirst();
    }

    private static String name(String path) {
        return path.substring(path.lastIndexOf('.') + 1);
    }
}
