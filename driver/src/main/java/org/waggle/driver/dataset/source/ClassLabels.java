package org.waggle.driver.dataset.source;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.hadoop.fs.Path;
import org.apache.parquet.hadoop.ParquetFileReader;
import org.waggle.common.storage.Storage;
import org.waggle.driver.dataset.reader.ParquetSchema;
import org.waggle.driver.dataset.reader.ReadFailure;
import org.waggle.executor.task.DataFormat;
import org.waggle.executor.task.Dataset;
import org.waggle.executor.task.RowTask;

/**
 * The {@code ClassLabel} features that Hugging Face datasets describes in a Parquet footer. The rows hold only indices.
 *
 * @param names the class names of each such column
 */
public record ClassLabels(Map<String, List<String>> names) {
    /** Returns the class names of the prompt's column; empty if it has none. */
    public static List<String> ofPrompt(Storage storage, RowTask settings, DataOrigin origin) {
        if (settings instanceof Dataset dataset
                && dataset.format() == DataFormat.PARQUET
                && origin instanceof DataOrigin.Files files
                && !files.found().isEmpty()) {
            return read(storage, files.found().get(0).getPath())
                    .names()
                    .getOrDefault(settings.columns().getOrDefault(RowTask.PROMPT, ""), List.of());
        }
        return List.of();
    }

    static ClassLabels read(Storage storage, Path file) {
        try (ParquetFileReader reader = new ParquetSchema(storage, file).open()) {
            String json = reader.getFileMetaData().getKeyValueMetaData().getOrDefault("huggingface", "{}");
            JsonNode features =
                    ImageMetadata.parsed(json.getBytes(StandardCharsets.UTF_8)).at("/info/features");
            Map<String, List<String>> names = new TreeMap<>();
            for (Map.Entry<String, JsonNode> feature : features.properties()) {
                for (JsonNode name : feature.getValue().path("names")) {
                    names.computeIfAbsent(feature.getKey(), any -> new ArrayList<>())
                            .add(name.asText());
                }
            }
            return new ClassLabels(names);
        } catch (IOException e) {
            throw ReadFailure.unreadable(file, e);
        }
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
