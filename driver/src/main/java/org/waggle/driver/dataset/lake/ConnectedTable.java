package org.waggle.driver.dataset.lake;

import static org.apache.spark.sql.functions.lit;
import static org.apache.spark.sql.functions.substring_index;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.Path;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.Folders;
import org.waggle.common.storage.Storage;
import org.waggle.common.warning.Warning;
import org.waggle.driver.dataset.reader.ReadFailure;

/**
 * A table, or a part of it, as its connector reads it. A part is the table's current rows in certain files, which is
 * all that a partition and a split have in common.
 *
 * @param files the files of the part, whether or not the table has them
 * @param isWhole whether to read all rows, wherever their files are
 * @param named the path as the user gave it, which may be a pattern
 */
public record ConnectedTable(
        SparkSession spark,
        TableFolder table,
        Connector connector,
        List<FileStatus> files,
        boolean isWhole,
        Path named) {
    /** Describes what to read, without reading it. */
    public ConnectedTable {
        files = List.copyOf(files);
    }

    /** Returns the part of the table that is in some of its files. */
    public ConnectedTable only(List<FileStatus> some) {
        return new ConnectedTable(spark, table, connector, some, false, named);
    }

    /**
     * Returns the rows. As with plain files, a partition folder that the user's path spells out adds no column.
     *
     * @throws RunException if the connector cannot read the table's metadata
     */
    public Dataset<Row> rows() {
        String[] constant = PartitionFilter.spelledOut(named, table.root(), files);
        return reading(() -> {
            Dataset<Row> rows = selected().drop(constant);
            // Planning the scan reads the metadata, so that their faults are reported here.
            rows.rdd().getNumPartitions();
            return rows;
        });
    }

    /** Returns what the user should know about the rows. */
    public List<Warning> warnings() {
        return connector.warnings(table);
    }

    /** Returns whether a file is in the table's folder. */
    public boolean contains(Path file) {
        return Folders.contains(table.root(), file);
    }

    /** Says what is read, for the summary of a dataset. */
    public String description() {
        return "%s%s, through the %s connector"
                .formatted(
                        isWhole ? "" : "a part of ",
                        Storage.shown(table.root()),
                        table.format().sparkName());
    }

    private Dataset<Row> selected() {
        Dataset<Row> all = connector.load(spark, table);
        if (isWhole) {
            return all;
        }
        Column isInFiles = namesByDepth().entrySet().stream()
                .map(level ->
                        substring_index(connector.file(), "/", -level.getKey()).isInCollection(level.getValue()))
                .reduce(lit(false), Column::or);
        return all.where(PartitionFilter.of(all.schema(), table.root(), files).and(isInFiles));
    }

    /** Names are relative to the table's folder, which the log may spell differently, as through a symbolic link. */
    private Map<Integer, Set<String>> namesByDepth() {
        return files.stream()
                .collect(Collectors.groupingBy(
                        this::depth, TreeMap::new, Collectors.mapping(this::name, Collectors.toSet())));
    }

    private int depth(FileStatus file) {
        return file.getPath().depth() - table.root().depth();
    }

    private String name(FileStatus file) {
        return tail(connector.spelled(file.getPath()), depth(file));
    }

    private static String tail(String path, int depth) {
        List<String> parts = Arrays.asList(path.split("/", -1));
        return String.join("/", parts.subList(Math.max(0, parts.size() - depth), parts.size()));
    }

    private <T> T reading(Supplier<T> work) {
        try {
            return work.get();
        } catch (Exception | LinkageError e) {
            // Scala does not declare its checked exceptions, and a connector for another Spark fails to link.
            throw new RunException(
                    FailureKind.INPUT,
                    "Cannot read data %s: the %s connector failed: %s (%s)"
                            .formatted(
                                    Storage.shown(table.root()),
                                    table.format().sparkName(),
                                    ReadFailure.errorMessage(e),
                                    e instanceof LinkageError
                                            ? "is it built for Spark %s?".formatted(spark.version())
                                            : "to read all files anyway, use a pattern that matches them"),
                    e);
        }
    }
}
