package org.waggle.driver.dataset.source;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.Path;
import org.apache.spark.sql.SparkSession;
import org.waggle.common.failure.RunException;
import org.waggle.common.warning.Warning;
import org.waggle.driver.dataset.lake.ConnectedTable;
import org.waggle.driver.dataset.lake.TableFolders;
import org.waggle.driver.dataset.layout.DataFile;

/** The Delta, Iceberg and Hudi tables among a dataset's folders. Files that a path matches are read as files. */
record FolderTables(DataFiles finder, String path, TableFolders tables) {
    static FolderTables of(DataFiles finder, String path) {
        return new FolderTables(finder, path, finder.tables(path));
    }

    /**
     * Opens the table that has all files of a split, if the session has its connector.
     *
     * @param split called only if there are data files
     */
    Optional<ConnectedTable> connected(SparkSession spark, Supplier<List<FileStatus>> split) {
        if (!tables.hasConnector()) {
            return Optional.empty();
        }
        Path named = DataFiles.qualified(finder.storage(), path);
        List<DataFile> listed = finder.list(path);
        List<FileStatus> data = DataFiles.data(listed);
        if (data.isEmpty()) {
            // The table may keep its rows in ORC or Avro files.
            return tables.connected(
                    spark, named, listed.stream().map(DataFile::status).toList(), List.of());
        }
        List<FileStatus> chosen = split.get();
        Set<FileStatus> others = new HashSet<>(data);
        chosen.forEach(others::remove);
        return tables.connected(spark, named, chosen, List.copyOf(others));
    }

    /**
     * Returns a warning for each table whose files are about to be read without its connector.
     *
     * @throws RunException if a table cannot be read like that
     */
    List<Warning> asPlainFiles() {
        if (!tables.isEmpty()) {
            return tables.asPlainFiles("data " + path, DataFiles.data(finder.list(path)), FolderTables::otherwise);
        }
        return TableFolders.ofNamedFiles(
                finder.storage(),
                finder.matches(path).stream().filter(FileStatus::isFile).toList());
    }

    private static String otherwise(String folder, String format) {
        return ("pass spark.read.format(\"%s\").load(\"%s\"), or set task: {type: table, name: TABLE}; to"
                        + " train on all files anyway, use a pattern that matches them, and allow table-read-as-files")
                .formatted(format, folder);
    }
}
