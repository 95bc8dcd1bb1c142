package org.waggle.service.cli;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.waggle.common.storage.Json;
import org.waggle.driver.observe.status.RunColumn;
import org.waggle.driver.observe.status.RunStatus;

/** A list of runs for a terminal or a program. */
public record RunTable(List<RunStatus> runs) {
    /** Returns one JSON object on each line. */
    public String json() {
        return runs.stream().map(run -> Json.line(run) + "\n").collect(Collectors.joining());
    }

    /** Returns aligned columns, of which the last says why a run waits or has not finished. */
    public String text() {
        if (runs.isEmpty()) {
            return "There are no runs.\n";
        }
        List<List<String>> rows = new ArrayList<>();
        rows.add(row(column -> column.title().toUpperCase(Locale.ROOT), "MESSAGE"));
        runs.forEach(run -> rows.add(
                row(column -> column.of(run), run.message().lines().findFirst().orElse(""))));
        String format = IntStream.range(0, RunColumn.values().length)
                .mapToObj(column -> "%%-%ds  "
                        .formatted(rows.stream()
                                .mapToInt(row -> row.get(column).length())
                                .max()
                                .orElseThrow()))
                .collect(Collectors.joining("", "", "%s"));
        return rows.stream()
                .map(row -> format.formatted(row.toArray()).stripTrailing() + "\n")
                .collect(Collectors.joining());
    }

    /** Other people's text must not steer the terminal. */
    private static List<String> row(Function<RunColumn, String> cell, String message) {
        return Stream.concat(
                        Stream.of(RunColumn.values()).map(cell).map(text -> text.isEmpty() ? "-" : text),
                        Stream.of(message))
                .map(text -> text.replaceAll("\\p{Cc}", " "))
                .toList();
    }
}
