package org.waggle.driver.dataset.source;

import static org.apache.spark.sql.functions.col;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.Path;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.types.MetadataBuilder;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.Storage;
import org.waggle.driver.dataset.reader.LineDecoder;
import org.waggle.driver.dataset.reader.ParquetFiles;
import org.waggle.driver.dataset.reader.RowColumns;
import org.waggle.executor.prompt.task.DataFormat;
import org.waggle.executor.prompt.task.Dataset;
import org.waggle.executor.prompt.task.RowTask;

/**
 * The {@code ClassLabel} features that Hugging Face datasets stores beside the rows. The rows hold only indices.
 *
 * @param names the class names of each such column
 * @param conflicts the error message for each column whose names differ between files
 */
public record ClassLabels(Map<String, List<String>> names, Map<String, String> conflicts) {
    /** The field metadata that lists a column's class names. The Python package sets it too. */
    private static final String KEY = "waggle.classes";

    private static final String CONFLICT_KEY = "waggle.classes.conflict";
    private static final ClassLabels NONE = new ClassLabels(Map.of(), Map.of());

    /** Returns the class names of the prompt's column; empty if it has none. */
    public static List<String> ofPrompt(Storage storage, RowTask settings, DataOrigin origin) {
        String column = settings.columns().getOrDefault(RowTask.PROMPT, "");
        return of(storage, settings, origin).ofColumn(column).values().stream()
                .findFirst()
                .orElse(List.of());
    }

    /** Returns the class names of Parquet files, of a {@code save_to_disk} folder, or of a table made in Python. */
    public static ClassLabels of(Storage storage, RowTask settings, DataOrigin origin) {
        if (origin instanceof DataOrigin.Rows table) {
            return of(table.rows().schema());
        }
        return settings instanceof Dataset dataset && origin instanceof DataOrigin.Files files
                ? pooled(storage, dataset.format(), files.found())
                : NONE;
    }

    /** Returns the class names of a table that was made in Python, or that {@link #notedIn} has returned. */
    public static ClassLabels of(StructType table) {
        ClassLabels found = new ClassLabels(new TreeMap<>(), new TreeMap<>());
        for (StructField field : table.fields()) {
            if (field.metadata().contains(KEY)) {
                found.names.putIfAbsent(field.name(), List.of(field.metadata().getStringArray(KEY)));
            }
            if (field.metadata().contains(CONFLICT_KEY)) {
                found.conflicts.putIfAbsent(field.name(), field.metadata().getString(CONFLICT_KEY));
            }
        }
        return found;
    }

    private static ClassLabels pooled(Storage storage, DataFormat format, List<FileStatus> files) {
        List<Map.Entry<Path, ClassLabels>> stored = files.parallelStream()
                .map(FileStatus::getPath)
                .map(file -> Map.entry(file, read(storage, format, file)))
                .toList();
        ClassLabels found = new ClassLabels(new TreeMap<>(), new TreeMap<>());
        Map<String, Path> first = new HashMap<>();
        stored.forEach(file -> file.getValue().names.forEach((column, classes) -> {
            Path earlier = first.computeIfAbsent(column, any -> file.getKey());
            if (!classes.equals(found.names.computeIfAbsent(column, any -> classes))) {
                found.conflicts.putIfAbsent(
                        column,
                        ("Cannot read column '%s': its class names differ between %s and %s (read files with the same"
                                        + " classes, or replace the indices with the names)")
                                .formatted(column, Storage.shown(earlier), Storage.shown(file.getKey())));
            }
        }));
        return found;
    }

    /** Returns the class names stored with a data file. */
    static ClassLabels read(Storage storage, DataFormat format, Path file) {
        Path info = new Path(file.getParent(), "dataset_info.json");
        if (format == DataFormat.ARROW && storage.exists(info)) {
            return of(LineDecoder.parsedOrMissing(storage.read(info)).path("features"));
        }
        return format == DataFormat.PARQUET ? ofFooter(storage, file) : NONE;
    }

    private static ClassLabels of(JsonNode features) {
        Map<String, List<String>> names = new TreeMap<>();
        for (Map.Entry<String, JsonNode> feature : features.properties()) {
            for (JsonNode name : feature.getValue().path("names")) {
                names.computeIfAbsent(feature.getKey(), any -> new ArrayList<>())
                        .add(name.asText());
            }
        }
        return new ClassLabels(names, Map.of());
    }

    private static ClassLabels ofFooter(Storage storage, Path file) {
        String json = ParquetFiles.metadata(storage, file)
                .getFileMetaData()
                .getKeyValueMetaData()
                .getOrDefault("huggingface", "{}");
        return of(LineDecoder.parsedOrMissing(json.getBytes(StandardCharsets.UTF_8))
                .at("/info/features"));
    }

    /**
     * Returns a column's class names, by the table's spelling of the column; empty if it has none.
     *
     * @throws RunException if they differ between files
     */
    public Map<String, List<String>> ofColumn(String column) {
        Map<String, List<String>> found = new TreeMap<>(names);
        found.keySet().removeIf(name -> !name.equalsIgnoreCase(column));
        for (String name : found.keySet()) {
            if (conflicts.containsKey(name)) {
                throw RunException.input("%s", conflicts.get(name));
            }
        }
        return found;
    }

    /** Returns the rows with these names in the metadata of their columns. */
    public org.apache.spark.sql.Dataset<Row> notedIn(org.apache.spark.sql.Dataset<Row> rows) {
        org.apache.spark.sql.Dataset<Row> noted = rows;
        for (StructField field : rows.schema().fields()) {
            List<String> classes = names.get(field.name());
            if (classes != null) {
                MetadataBuilder notes = new MetadataBuilder()
                        .withMetadata(field.metadata())
                        .putStringArray(KEY, classes.toArray(String[]::new));
                if (conflicts.containsKey(field.name())) {
                    notes.putString(CONFLICT_KEY, conflicts.get(field.name()));
                }
                noted = noted.withColumn(
                        field.name(), col(RowColumns.quoted(field.name())).as(field.name(), notes.build()));
            }
        }
        return noted;
    }

    /**
     * Returns the column whose class names are the prompts: {@code label} or {@code labels}, else the only
     * {@code ClassLabel} column.
     */
    Optional<String> promptColumn() {
        return Stream.of("label", "labels")
                .filter(names::containsKey)
                .findFirst()
                .or(() ->
                        names.keySet().stream().filter(any -> names.size() == 1).findFirst());
    }
}
