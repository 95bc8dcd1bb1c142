package org.waggle.driver.observe.progress;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.stream.Collectors;
import org.waggle.common.warning.RunWarning;

/** Shortens a run's warnings for people. A symptom can return throughout a long run, but is listed once. */
public final class WarningList {
    private WarningList() {}

    /** Returns each warning about the whole run, and the first of each name among those about steps. */
    public static List<RunWarning> condensed(Collection<RunWarning> warnings) {
        return warnings.stream()
                .collect(Collectors.groupingBy(
                        warning -> List.of(warning.name(), warning.step() == 0 ? warning.message() : ""),
                        LinkedHashMap::new,
                        Collectors.toList()))
                .values()
                .stream()
                .map(WarningList::first)
                .toList();
    }

    private static RunWarning first(List<RunWarning> alike) {
        RunWarning first = alike.get(0);
        int last = alike.get(alike.size() - 1).step();
        return alike.size() == 1 || last == 0
                ? first
                : new RunWarning(
                        first.name(),
                        "%s (and %,d more, until step %,d)".formatted(first.message(), alike.size() - 1, last),
                        first.step());
    }

    /** Formats the {@link #condensed} warnings with their names, each after {@code start} and indented below it. */
    public static List<String> lines(Collection<RunWarning> warnings, String start) {
        String indent = "\n" + " ".repeat(start.length());
        return condensed(warnings).stream()
                .map(warning -> "%s[%s] %s"
                        .formatted(start, warning.name(), warning.located().replace("\n", indent)))
                .toList();
    }
}
