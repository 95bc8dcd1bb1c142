package org.waggle.driver.dataset.incremental;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.hadoop.fs.Path;
import org.waggle.common.storage.Storage;

/**
 * The data that a series passed over when it looked for new data. It is stored with a run's data.
 *
 * @param lateRows a lower bound on the rows that arrived at or below the watermark since it was written
 * @param nullRows the rows without a value in the watermark column
 * @param futureRows the rows that are dated after the run's start
 * @param partitions the partitions that were rewritten after a run had read them, as {@code NAME=VALUE}
 */
public record Skipped(long lateRows, long nullRows, long futureRows, List<String> partitions) {
    /** No data was skipped. */
    public static final Skipped NONE = new Skipped(0, 0, 0, List.of());

    private static final String NAME = "skipped.json";
    private static final ObjectMapper JSON =
            new ObjectMapper().setPropertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE);

    public Skipped {
        partitions = List.copyOf(partitions);
    }

    /** Reads what a run skipped from its data folder. */
    public static Skipped of(Storage storage, Path data) {
        Path file = new Path(data, NAME);
        return SeriesMigration.skipped(
                storage, file, () -> Storage.reading(file, () -> JSON.readValue(storage.read(file), Skipped.class)));
    }

    void write(Storage storage, Path data) {
        Path file = new Path(data, NAME);
        storage.replace(file, Storage.writing(file, () -> JSON.writeValueAsBytes(this)));
    }

    /** Returns the counts as text, such as {@code late rows: 3, future-dated rows: 2}; empty if all are 0. */
    public String text() {
        return Stream.of(
                        count("late rows", lateRows),
                        count("undated rows", nullRows),
                        count("future-dated rows", futureRows),
                        count("rewritten partitions", partitions.size()))
                .filter(part -> !part.isEmpty())
                .collect(Collectors.joining(", "));
    }

    private static String count(String what, long count) {
        return count == 0 ? "" : "%s: %,d".formatted(what, count);
    }
}
