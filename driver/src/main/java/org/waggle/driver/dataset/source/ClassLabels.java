package org.waggle.driver.dataset.source;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.hadoop.fs.Path;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;
import org.waggle.common.storage.Storage;
import org.waggle.driver.dataset.reader.LineDecoder;
import org.waggle.driver.dataset.reader.ParquetFiles;
import org.waggle.executor.prompt.task.DataFormat;
import org.waggle.executor.prompt.task.Dataset;
import org.waggle.executor.prompt.task.RowTask;

/**
 * The {@code ClassLabel} features that Hugging Face datasets stores beside the rows. The rows hold only indices.
 *
 * @param names the class names of each such column
 */
public record ClassLabels(Map<String, List<String>> names) {
    /** The field metadata in which the Python package lists a column's class names. */
    private static final String KEY = "waggle.classes";

    /** Returns the class names of the prompt's column; empty if it has none. */
    public static List<String> ofPrompt(Storage storage, RowTask settings, DataOrigin origin) {
        return of(storage, settings, origin)
                .names()
                .getOrDefault(settings.columns().getOrDefault(RowTask.PROMPT, ""), List.of());
    }

    /** Returns the class names of Parquet files, of a {@code save_to_disk} folder, or of a table made in Python. */
    public static ClassLabels of(Storage storage, RowTask settings, DataOrigin origin) {
        if (origin instanceof DataOrigin.Rows table) {
            return of(table.rows().schema());
        }
        if (settings instanceof Dataset dataset
                && origin instanceof DataOrigin.Files files
                && !files.found().isEmpty()) {
            return read(storage, dataset.format(), files.found().get(0).getPath());
        }
        return new ClassLabels(Map.of());
    }

    /** Returns the class names of a table made in Python. */
    public static ClassLabels of(StructType table) {
        return new ClassLabels(Stream.of(table.fields())
                .filter(field -> field.metadata().contains(KEY))
                .collect(Collectors.toMap(
                        StructField::name,
                        field -> List.of(field.metadata().getStringArray(KEY)),
                        (first, second) -> first)));
    }

    /** Returns the class names stored with a data file. */
    static ClassLabels read(Storage storage, DataFormat format, Path file) {
        Path info = new Path(file.getParent(), "dataset_info.json");
        if (format == DataFormat.ARROW && storage.exists(info)) {
            return of(LineDecoder.parsedOrMissing(storage.read(info)).path("features"));
        }
        return format == DataFormat.PARQUET ? ofFooter(storage, file) : new ClassLabels(Map.of());
    }

    private static ClassLabels of(JsonNode features) {
        Map<String, List<String>> names = new TreeMap<>();
        for (Map.Entry<String, JsonNode> feature : features.properties()) {
            for (JsonNode name : feature.getValue().path("names")) {
                names.computeIfAbsent(feature.getKey(), any -> new ArrayList<>())
                        .add(name.asText());
            }
        }
        return new ClassLabels(names);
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
