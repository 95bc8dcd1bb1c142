package org.waggle.driver.dataset.snapshot;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.Serializable;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import org.apache.hadoop.fs.Path;
import org.waggle.common.data.Split;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.Storage;
import org.waggle.driver.dataset.source.SourceFile;
import org.waggle.driver.dataset.validation.Fate;

/**
 * What a snapshot consists of; written last, as {@code manifest.json}, it makes the snapshot visible.
 *
 * @param version number of this format
 * @param settings the task of the recipe, as text, for people
 * @param counts what became of the rows
 * @param parts the files, in their order
 * @param sources the files that were read
 * @param dropped why rows make no problem, the commonest reason first
 * @param absent how many of the problems have no value in a column, by its name in the recipe
 * @param summary lines that describe the files, the format and the columns
 * @param sourceColumns the columns that rewards receive under their own names
 */
public record SnapshotManifest(
        int version,
        String settings,
        SortedMap<Fate, Long> counts,
        List<Part> parts,
        List<SourceFile> sources,
        List<Dropped> dropped,
        SortedMap<String, Long> absent,
        List<String> summary,
        SourceColumns sourceColumns) {
    static final int VERSION = 1;

    /** Starts the line of the summary that explains why rows are too long. */
    public static final String LENGTH_LIMITS = "length limits: ";

    private static final String NAME = "manifest.json";
    private static final ObjectMapper JSON = new ObjectMapper()
            .setPropertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE)
            .enable(DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES);

    /**
     * A file of problems.
     *
     * @param file its name in the snapshot's folder
     * @param split all of its problems are in it
     * @param rows number of problems
     * @param bytes its length
     */
    record Part(String file, Split split, long rows, long bytes) implements Serializable {}

    /**
     * Rows that make no problem.
     *
     * @param reason why
     * @param rows how many
     * @param example where one of them stands; empty if that isn't known
     */
    record Dropped(String reason, long rows, String example) {}

    /** Copies the lists. */
    public SnapshotManifest {
        parts = List.copyOf(parts);
        sources = List.copyOf(sources);
        dropped = List.copyOf(dropped);
    }

    /** Whether any row remains to train on; packs without a trained token do not. */
    public boolean hasTrainingExamples() {
        return counts.containsKey(Fate.TRAIN) && parts.stream().anyMatch(part -> part.split() == Split.TRAIN);
    }

    /** Makes the snapshot in a folder visible. */
    public void write(Storage storage, Path folder) {
        try {
            storage.replace(
                    new Path(folder, NAME),
                    JSON.writerWithDefaultPrettyPrinter().writeValueAsBytes(this));
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("Cannot write the manifest of %s as JSON".formatted(folder), e);
        }
    }

    /**
     * The snapshot in a folder, if there is a whole one.
     *
     * @throws RunException if it is damaged
     */
    public static Optional<SnapshotManifest> read(Storage storage, Path folder) {
        Path file = new Path(folder, NAME);
        if (!storage.exists(file)) {
            return Optional.empty();
        }
        try {
            JsonNode json = JSON.readTree(storage.read(file));
            if (json instanceof ObjectNode older && !older.has("dropped")) {
                older.putArray("dropped");
                older.putObject("absent");
            }
            if (json instanceof ObjectNode older && !older.has("summary")) {
                older.putArray("summary");
                older.set("source_columns", JSON.valueToTree(SourceColumns.NONE));
            }
            SnapshotManifest manifest = JSON.treeToValue(json, SnapshotManifest.class);
            manifest.parts.forEach(part -> verify(storage, folder, part));
            return Optional.of(manifest);
        } catch (IOException e) {
            throw RunException.input("Cannot read %s: it is corrupt (restore the file)", file);
        }
    }

    private static void verify(Storage storage, Path folder, Part part) {
        Path file = new Path(folder, part.file());
        long length = storage.length(file);
        if (length != part.bytes()) {
            throw RunException.input(
                    "Cannot read %s: %s (restore the file)",
                    file,
                    length < 0
                            ? "it is missing"
                            : "it has %d bytes, but its manifest records %d".formatted(length, part.bytes()));
        }
    }
}
