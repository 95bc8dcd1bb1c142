package org.waggle.driver.dataset.incremental;

import static org.apache.spark.sql.functions.lit;
import static org.apache.spark.sql.functions.max;
import static org.apache.spark.sql.functions.not;
import static org.apache.spark.sql.functions.unix_micros;

import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.Path;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.StructField;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.NewDataRecipe;
import org.waggle.common.storage.Storage;
import org.waggle.driver.dataset.reader.RowColumns;
import org.waggle.driver.dataset.source.DataOrigin;

/**
 * A task's data without the part that may still be written to.
 *
 * @param rows empty if no file is complete
 * @param newest the partition or value that was left out; empty for none
 * @param waits whether anything was left out
 */
record CompleteData(Optional<DataOrigin> rows, String newest, boolean waits) {
    /**
     * Applies a series' rule.
     *
     * @throws RunException if the data lack the column or the partitions that the rule names
     */
    static CompleteData of(DataOrigin all, NewDataRecipe rule, Instant now) {
        if (all instanceof DataOrigin.Files files && rule instanceof NewDataRecipe.Modified modified) {
            long settling = Duration.ofMinutes(modified.settleMinutes()).toMillis();
            // A file from far in the future is as complete as an old one.
            return only(files, "", file -> Math.abs(now.toEpochMilli() - file.getModificationTime()) >= settling);
        }
        if (!rule.leaveNewest()) {
            return new CompleteData(Optional.of(all), "", false);
        }
        if (all instanceof DataOrigin.Rows table) {
            // Iceberg's hidden partitions are folders but no columns.
            boolean isHidden = rule instanceof NewDataRecipe.Partition
                    && Stream.of(table.rows().columns()).noneMatch(rule.name()::equalsIgnoreCase);
            return isHidden
                    ? new CompleteData(Optional.of(all), "", false)
                    : withoutNewest(table, column(table.rows(), rule.name()));
        }
        DataOrigin.Files files = (DataOrigin.Files) all;
        String newest = files.found().stream()
                .map(file -> partition(rule.name(), file))
                .max(Comparator.naturalOrder())
                .orElse("");
        return only(files, newest, file -> !partition(rule.name(), file).equals(newest));
    }

    private static CompleteData only(DataOrigin.Files all, String newest, Predicate<FileStatus> isComplete) {
        List<FileStatus> files = all.found().stream().filter(isComplete).toList();
        return new CompleteData(
                files.isEmpty() ? Optional.empty() : Optional.of(new DataOrigin.Files(files, all.warnings())),
                newest,
                files.size() < all.found().size());
    }

    private static CompleteData withoutNewest(DataOrigin.Rows all, Column value) {
        String newest =
                all.rows().agg(max(value).cast(DataTypes.StringType)).head().getString(0);
        if (newest == null) {
            return new CompleteData(Optional.of(all), "", false);
        }
        Dataset<Row> others =
                all.rows().where(not(value.cast(DataTypes.StringType).eqNullSafe(lit(newest))));
        return new CompleteData(Optional.of(new DataOrigin.Rows(others, all.folder())), newest, true);
    }

    /** Returns a table's column. Timestamps are in microseconds, because their text depends on Spark's time zone. */
    static Column column(Dataset<Row> table, String name) {
        StructField field = Arrays.stream(table.schema().fields())
                .filter(each -> each.name().equalsIgnoreCase(name))
                .findFirst()
                .orElseThrow(() -> RunException.input(
                        "Unknown column: %s of scheduled.new-data (the table has %s)",
                        name, String.join(", ", table.schema().fieldNames())));
        Column column = table.col(RowColumns.quoted(field.name()));
        return field.dataType().equals(DataTypes.TimestampType) ? unix_micros(column) : column;
    }

    /** Returns the value of the partition folder that a file is in. */
    static String partition(String name, FileStatus file) {
        for (Path part = file.getPath().getParent(); part != null; part = part.getParent()) {
            if (part.getName().startsWith(name + "=")) {
                return part.getName().substring(name.length() + 1);
            }
        }
        throw RunException.input(
                "Cannot use %s: it is not in a partition folder %s=… (remove scheduled.new-data)",
                Storage.shown(file.getPath()), name);
    }
}
