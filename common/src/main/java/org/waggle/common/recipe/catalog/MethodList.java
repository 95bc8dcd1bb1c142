package org.waggle.common.recipe.catalog;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toList;

import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.waggle.common.data.Doc;
import org.waggle.common.recipe.MethodStatus;
import org.waggle.common.recipe.Purpose;
import org.waggle.common.recipe.yaml.TrainingMethod;

/**
 * The listing of {@code waggle methods}: the recommended methods, the other methods and names of papers by purpose,
 * then all components by type.
 *
 * @param components the registered components by type and name, without phases
 */
record MethodList(
        Collection<TrainingMethod> methods,
        List<Paper> papers,
        SortedMap<String, SortedMap<String, Class<?>>> components) {

    private static final Comparator<Entry> ORDER = Comparator.comparing(
                    (Entry entry) -> entry.status() != MethodStatus.RECOMMENDED)
            .thenComparing(Entry::purpose)
            .thenComparing(Entry::status);

    private record Entry(String name, Purpose purpose, MethodStatus status, String description) {
        String heading() {
            return status == MethodStatus.RECOMMENDED ? "Start here" : purpose.heading();
        }
    }

    /** Returns a heading for each purpose, and a line for each entry that starts with its name. */
    String text() {
        Collection<Entry> entries = entries();
        int width =
                entries.stream().mapToInt(entry -> entry.name().length()).max().orElse(1);
        String line = "%-" + width + "s  %s%n";
        StringBuilder text = new StringBuilder();
        entries.stream()
                .sorted(ORDER)
                .collect(groupingBy(Entry::heading, LinkedHashMap::new, toList()))
                .forEach((heading, group) -> {
                    text.append("%s:%n".formatted(heading));
                    group.forEach(entry -> text.append(line.formatted(entry.name(), entry.description())));
                    text.append(System.lineSeparator());
                });
        text.append("Components by type (run waggle methods NAME for details):%n".formatted());
        components.forEach((type, named) -> text.append(line.formatted(type, String.join(", ", named.keySet()))));
        return text.toString();
    }

    /**
     * Returns the listing's entries, one per name. A name that several papers share is attributed to the paper that has
     * it as its main name.
     */
    private Collection<Entry> entries() {
        Map<String, Paper> owners = new HashMap<>();
        papers.forEach(paper -> owners.putIfAbsent(paper.mainName(), paper));
        papers.forEach(paper -> paper.names().forEach(name -> owners.putIfAbsent(name, paper)));
        SortedMap<String, Entry> entries = new TreeMap<>();
        owners.forEach((name, paper) -> entries.put(name, entry(name, paper)));
        for (TrainingMethod method : methods) {
            Purpose purpose = method.purpose()
                    .or(() -> Optional.ofNullable(owners.get(method.name())).map(Paper::purpose))
                    .orElse(Purpose.OTHER);
            String description = "%s%s [%s]"
                    .formatted(label(method.status()), MethodReference.firstSentence(method.about()), method.paper());
            entries.put(method.name(), new Entry(method.name(), purpose, method.status(), description));
        }
        return entries.values();
    }

    private Entry entry(String name, Paper paper) {
        SortedMap<String, Class<?>> byType = new TreeMap<>();
        components.forEach(
                (type, named) -> Optional.ofNullable(named.get(name)).ifPresent(found -> byType.put(type, found)));
        String types =
                byType.isEmpty() ? "(command) " : byType.keySet().stream().collect(joining(", ", "(", ") "));
        String summary = byType.isEmpty() || name.equals(paper.mainName())
                ? paper.summary()
                : MethodReference.firstSentence(byType.values()
                        .iterator()
                        .next()
                        .getAnnotation(Doc.class)
                        .value());
        MethodStatus status = paper.experimental().contains(name) ? MethodStatus.EXPERIMENTAL : MethodStatus.STANDARD;
        return new Entry(
                name,
                paper.purpose(),
                status,
                "%s%s%s [%s]".formatted(types, label(status), summary, paper.citation()));
    }

    private static String label(MethodStatus status) {
        return status == MethodStatus.EXPERIMENTAL ? "(experimental) " : "";
    }
}
