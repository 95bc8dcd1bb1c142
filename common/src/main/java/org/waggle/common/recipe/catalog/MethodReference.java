package org.waggle.common.recipe.catalog;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.waggle.common.data.Doc;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.MethodStatus;
import org.waggle.common.recipe.Names;
import org.waggle.common.recipe.PhaseRecipe;
import org.waggle.common.recipe.yaml.RecipeSchema;
import org.waggle.common.recipe.yaml.TrainingMethod;
import org.waggle.common.recipe.yaml.YamlNode;
import org.waggle.common.recipe.yaml.YamlText;
import org.waggle.common.spi.ComponentRegistry;

/** Generates the output of {@code waggle methods}. */
public final class MethodReference {
    private final ComponentRegistry registry;
    private final List<Paper> papers;

    public MethodReference(ComponentRegistry registry) {
        this.registry = registry;
        this.papers = Paper.of(registry);
    }

    private Collection<TrainingMethod> methods() {
        return TrainingMethod.of(registry).values();
    }

    /** Returns one line per method, starting with its name and grouped by purpose, then one line per component type. */
    public String list() {
        return new MethodList(methods(), papers, components()).text();
    }

    /** Returns the registered components by type, without phases. */
    private SortedMap<String, SortedMap<String, Class<?>>> components() {
        SortedMap<String, SortedMap<String, Class<?>>> components = new TreeMap<>();
        for (Class<?> axis : registry.axes()) {
            if (axis != PhaseRecipe.class) {
                components.put(Names.ofAxis(axis), registry.components(axis));
            }
        }
        return components;
    }

    /**
     * Describes the method and the components with this name, including all keys and their defaults, and the papers
     * that they implement.
     *
     * @throws RunException if nothing has this name
     */
    public String page(String name) {
        RecipeSchema schema = new RecipeSchema(registry);
        List<String> pages = new ArrayList<>();
        schema.method(name).ifPresent(method -> pages.add(page(schema, method)));
        SortedSet<String> known = new TreeSet<>(registry.methods().keySet());
        components().forEach((axis, components) -> {
            known.addAll(components.keySet());
            if (components.containsKey(name)) {
                pages.add(page(name, axis, components.get(name)));
            }
        });
        for (Paper paper : papers) {
            known.addAll(paper.names());
            if (paper.names().contains(name)) {
                pages.add(page(paper));
            }
        }
        if (pages.isEmpty()) {
            throw RunException.input("Unknown method: %s (%s)", name, Names.choice(name, known));
        }
        if (schema.method(name)
                .filter(method -> method.status() == MethodStatus.EXPERIMENTAL)
                .isPresent()) {
            pages.add("The method %s is experimental.%n".formatted(name));
        } else if (papers.stream().anyMatch(paper -> paper.experimental().contains(name))) {
            pages.add("The component %s is experimental.%n".formatted(name));
        }
        return String.join(System.lineSeparator(), pages);
    }

    private static String page(RecipeSchema schema, TrainingMethod method) {
        YamlNode.Mapping phase = method.phase();
        StringBuilder text =
                new StringBuilder("%s: %s%n%s%n%nKeys:%n".formatted(method.name(), method.about(), method.paper()));
        String type = phase.values().get("type") instanceof YamlNode.Scalar scalar ? scalar.text() : "";
        schema.component(PhaseRecipe.class, type)
                .ifPresent(record -> RecipeSchema.keys(record).forEach(key -> {
                    YamlNode own = phase.values().get(key.name());
                    text.append(line(key, own == null ? key.documentedDefault() : YamlText.inline(own)));
                }));
        return text.toString();
    }

    private static String page(String name, String axis, Class<?> component) {
        StringBuilder text = new StringBuilder("%s (%s): %s%n"
                .formatted(name, axis, component.getAnnotation(Doc.class).value()));
        List<RecipeSchema.Key> keys = RecipeSchema.keys(component);
        text.append(keys.isEmpty() ? "" : "%nKeys:%n".formatted());
        keys.forEach(key -> text.append(line(key, key.documentedDefault())));
        return text.toString();
    }

    private static String page(Paper paper) {
        String results = paper.results().isEmpty() ? "" : " See " + paper.results();
        return "Paper: %s%n  %s%n  Deviations: %s%n  Outcome: %s%s%n  Command: %s%n"
                .formatted(
                        paper.citation(),
                        paper.summary(),
                        paper.deviations(),
                        paper.outcome(),
                        results,
                        paper.command().strip());
    }

    /** Returns a text up to its first full stop. */
    public static String firstSentence(String text) {
        return text.split("(?<=[.]) ", 2)[0];
    }

    private static String line(RecipeSchema.Key key, String value) {
        return "  %-16s %s%n  %-16s   %s%n"
                .formatted(key.name(), value.isEmpty() ? "-" : value.replace("`", ""), "", key.doc());
    }
}
