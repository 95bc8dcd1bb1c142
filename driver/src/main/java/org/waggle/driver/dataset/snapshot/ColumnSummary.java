package org.waggle.driver.dataset.snapshot;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.waggle.common.failure.OneLine;
import org.waggle.driver.dataset.schema.BadRow;
import org.waggle.driver.dataset.schema.ColumnPath;
import org.waggle.driver.dataset.schema.ColumnTemplate;
import org.waggle.driver.dataset.schema.Schema;
import org.waggle.driver.dataset.validation.CodeReaders;
import org.waggle.driver.dataset.validation.RequiredColumns;
import org.waggle.driver.dataset.validation.ReservedValues;
import org.waggle.driver.dataset.validation.RowContent;
import org.waggle.executor.prompt.task.DataFormat;
import org.waggle.executor.prompt.task.Dataset;
import org.waggle.executor.prompt.task.RowTask;

/** Describes the format of a dataset and the role of each of its columns. */
record ColumnSummary(RowTask settings, RequiredColumns required, Schema schema) {
    List<String> lines(RowContent content) {
        Set<String> passedOn = sourceColumns().names().stream()
                .filter(new CodeReaders(required.consumers()))
                .collect(Collectors.toSet());
        Map<String, List<String>> roles = new TreeMap<>();
        schema.names().forEach(name -> roles.put(name, new ArrayList<>()));
        settings.columns()
                .forEach((role, name) -> paths(name)
                        .forEach(path -> step(path)
                                .ifPresent(step -> roles.computeIfAbsent(step.column(), column -> new ArrayList<>())
                                        .add(step.rest().isEmpty() ? role : role + " from " + step.rest()))));
        String columns = roles.entrySet().stream()
                .filter(column -> content.isStored(column.getKey()) && !ColumnPath.isInternal(column.getKey()))
                .map(column -> "%s (%s)"
                        .formatted(
                                OneLine.of(column.getKey()),
                                column.getValue().isEmpty()
                                        ? withoutRole(column.getKey(), passedOn)
                                        : String.join(", ", column.getValue())))
                .collect(Collectors.joining(", "));
        return List.of("format: " + content.format(settings, schema), "columns: " + columns);
    }

    private String withoutRole(String column, Set<String> passedOn) {
        if (passedOn.contains(column)) {
            return "passed to the reward";
        }
        return settings.heldOut().readsColumn(column) ? "may mark held-out rows" : "unused";
    }

    private List<String> paths(String name) {
        return schema.names().contains(name) ? List.of(name) : ColumnTemplate.paths(name);
    }

    /**
     * Resolves a column path. Uses the path as given if it is ambiguous, which happens when rows spell a column
     * differently.
     */
    private Optional<ColumnPath.Step> step(String path) {
        try {
            return ColumnPath.step(schema.names(), path);
        } catch (BadRow e) {
            return Optional.of(new ColumnPath.Step(path, ""));
        }
    }

    SourceColumns sourceColumns() {
        List<String> names = new ReservedValues(settings, required).sourceColumns(schema.names());
        boolean isCsv = settings instanceof Dataset files && files.format() == DataFormat.CSV;
        return new SourceColumns(
                names, isCsv ? names.stream().filter(schema::isScalar).toList() : List.of());
    }
}
