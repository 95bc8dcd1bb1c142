package org.waggle.integration.reference;

import static java.util.stream.Collectors.joining;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.waggle.common.data.Doc;
import org.waggle.common.recipe.Names;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.recipe.yaml.RecipeSchema;
import org.waggle.common.recipe.yaml.ScalarReader;
import org.waggle.common.spi.ComponentRegistry;
import org.waggle.common.spi.Job;

/** Generates the Markdown reference of all recipe keys in {@code docs/reference/} and beside plugins. */
final class RecipeReference {
    private static final String INDEX = "docs/reference/recipe.md";

    private final RecipeSchema schema;
    private final Map<Class<?>, ReferencePage> pageByType = new LinkedHashMap<>();
    private final SortedMap<String, String> pages = new TreeMap<>();
    private final Deque<Class<?>> pending = new ArrayDeque<>();

    private RecipeReference(RecipeSchema schema) {
        this.schema = schema;
    }

    /**
     * Returns the text of each page by its path from the repository's root.
     *
     * @throws IllegalStateException if a component or a key has no {@link Doc}
     */
    static SortedMap<String, String> pages(ComponentRegistry registry) {
        return new RecipeReference(new RecipeSchema(registry)).generate();
    }

    private SortedMap<String, String> generate() {
        String topLevel = KeyRow.table(rows(Recipe.class, ReferencePage.SECTIONS, INDEX));
        if (!schema.components(Job.class).isEmpty()) {
            assignPage(Job.class, ReferencePage.JOBS);
        }
        while (!pending.isEmpty()) {
            Class<?> type = pending.remove();
            ReferencePage page = Objects.requireNonNull(pageByType.get(type));
            if (type.isRecord()) {
                String body = description(type, rows(type, page, path(type, page)));
                addSection(type, page, PluginPage.of(type), body);
            } else {
                addExtensionPoint(type, page);
            }
        }
        pages.put(INDEX, introduction() + "\n## Top-level keys\n\n" + topLevel + "\n## Index\n\n" + index());
        return pages;
    }

    private void addSection(Class<?> type, ReferencePage page, Optional<PluginPage> plugin, String body) {
        String path = plugin.map(PluginPage::path).orElse(page.path());
        pages.putIfAbsent(path, plugin.map(PluginPage::header).orElse(page.header()));
        pages.merge(path, "\n## %s\n\n%s".formatted(title(type), body), String::concat);
    }

    private String index() {
        String core = pageByType.values().stream()
                .distinct()
                .sorted()
                .map(page -> Markdown.row("[%s](%s)".formatted(page.title(), page.file()), page.summary()))
                .collect(joining("", "| Page | Contents |\n|---|---|\n", ""));
        String plugins = Arrays.stream(PluginPage.values())
                .map(page -> Markdown.row(
                        "[%s](%s)".formatted(page.plugin(), Markdown.relative(INDEX, page.path())), page.summary()))
                .collect(joining("", "| Plugin | Contents |\n|---|---|\n", ""));
        return core + "\nThese plugins are part of Waggle, and their keys are in their own folders:\n\n" + plugins;
    }

    private static String introduction() {
        try (InputStream file = RecipeReference.class.getResourceAsStream("reference.md")) {
            if (file == null) {
                throw new IllegalStateException("Cannot find reference.md beside " + RecipeReference.class.getName());
            }
            return new String(file.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Names all components in the extension point's own section, and describes those of a plugin on its page. */
    private void addExtensionPoint(Class<?> axis, ReferencePage page) {
        String path = path(axis, page);
        SortedMap<String, Class<?>> own = new TreeMap<>();
        SortedMap<PluginPage, SortedMap<String, Class<?>>> added = new TreeMap<>();
        schema.components(axis)
                .forEach((name, component) -> PluginPage.of(component)
                        .filter(plugin -> !plugin.path().equals(path))
                        .map(plugin -> added.computeIfAbsent(plugin, any -> new TreeMap<>()))
                        .orElse(own)
                        .put(name, component));
        StringBuilder names = new StringBuilder(own.isEmpty() ? "" : typeNames(own));
        added.forEach((plugin, components) -> {
            String link = Markdown.relative(path, plugin.path()) + "#" + Names.ofAxis(axis);
            names.append(names.isEmpty() ? "" : "\n")
                    .append(Markdown.paragraph("The plugin [%s](%s) adds %s."
                            .formatted(plugin.plugin(), link, Markdown.codeList(components.keySet()))));
            String body = typeNames(components) + components(axis, components, page, plugin.path());
            addSection(axis, page, Optional.of(plugin), body);
        });
        addSection(axis, page, PluginPage.of(axis), names + components(axis, own, page, path));
    }

    private static String typeNames(SortedMap<String, Class<?>> components) {
        return Markdown.paragraph("`type` can be %s.".formatted(Markdown.codeList(components.keySet())));
    }

    /** Returns a table of the keys that the components share, and then a section for each component. */
    private String components(Class<?> axis, SortedMap<String, Class<?>> components, ReferencePage page, String path) {
        Map<Class<?>, List<KeyRow>> rows = new LinkedHashMap<>();
        components.values().forEach(component -> rows.put(component, rows(component, page, path)));
        List<KeyRow> shared = KeyRow.shared(rows.values());
        StringBuilder text = new StringBuilder();
        if (!shared.isEmpty()) {
            text.append("\n### Shared %s keys\n\n%s".formatted(title(axis), KeyRow.table(shared)));
        }
        components.forEach((name, component) -> {
            List<KeyRow> all = Objects.requireNonNull(rows.get(component));
            List<KeyRow> own = all.stream().filter(row -> !shared.contains(row)).toList();
            List<String> others =
                    all.stream().filter(shared::contains).map(KeyRow::name).toList();
            text.append("\n### `%s`\n\n%s".formatted(name, description(component, own)));
            if (!others.isEmpty()) {
                text.append('\n')
                        .append(Markdown.paragraph("[Shared keys](#shared-%s-keys): %s."
                                .formatted(Names.ofAxis(axis), Markdown.codeList(others))));
            }
        });
        return text.toString();
    }

    private static String description(Class<?> record, List<KeyRow> rows) {
        Doc doc = record.getAnnotation(Doc.class);
        String summary = Markdown.paragraph(required(doc == null ? "" : doc.value(), record.getName()));
        return rows.isEmpty() ? summary : summary + "\n" + KeyRow.table(rows);
    }

    /** Returns a record's keys, with links that start from the file {@code path}. */
    private List<KeyRow> rows(Class<?> record, ReferencePage page, String path) {
        return RecipeSchema.keys(record).stream()
                .map(key -> new KeyRow(
                        key.name(),
                        typeName(key.component().getGenericType(), page, path),
                        key.documentedDefault(),
                        required(key.doc(), record.getName() + "." + key.name())))
                .toList();
    }

    private String typeName(Type type, ReferencePage page, String path) {
        if (type instanceof ParameterizedType generic) {
            Type[] arguments = generic.getActualTypeArguments();
            return (generic.getRawType() == List.class ? "list of " : "map of ")
                    + typeName(arguments[arguments.length - 1], page, path);
        }
        Class<?> raw = (Class<?>) type;
        if (raw == ObjectNode.class) {
            return "map";
        }
        if (raw.isRecord() || raw.isInterface()) {
            String target = Markdown.relative(path, path(raw, assignPage(raw, page)));
            return "[%s](%s#%s)".formatted(title(raw), target, Names.ofAxis(raw));
        }
        if (raw.isEnum()) {
            return Markdown.codeList(ScalarReader.words(raw));
        }
        return switch (raw.getSimpleName()) {
            case "int", "Integer", "long", "Long" -> "integer";
            case "double", "Double" -> "number";
            case "boolean", "Boolean" -> "boolean";
            case "String" -> "string";
            case "WarmUpLength" -> "number or `up to N`";
            case "Penalty" -> "number or `lowest`";
            case "Interval" -> "number, `pass` or `never`";
            default -> throw new IllegalStateException("Cannot document a key of type " + raw.getName());
        };
    }

    /** Queues a type on first use. Unless it has a fixed page, it joins the page that uses it. */
    private ReferencePage assignPage(Class<?> type, ReferencePage usedOn) {
        return pageByType.computeIfAbsent(type, key -> {
            pending.add(key);
            return ReferencePage.of(Names.ofAxis(key)).orElse(usedOn);
        });
    }

    /** Returns the file that describes a type: its plugin's page, or else the given one. */
    private static String path(Class<?> type, ReferencePage page) {
        return PluginPage.of(type).map(PluginPage::path).orElse(page.path());
    }

    private static String title(Class<?> type) {
        return Names.ofAxis(type).replace('-', ' ');
    }

    private static String required(String doc, String owner) {
        if (doc.isEmpty()) {
            throw new IllegalStateException("Missing value: @Doc of " + owner);
        }
        return doc;
    }
}
