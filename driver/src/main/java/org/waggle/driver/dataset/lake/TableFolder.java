package org.waggle.driver.dataset.lake;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.Path;
import org.apache.spark.sql.SparkSession;
import org.waggle.common.storage.Folders;
import org.waggle.common.storage.Storage;
import org.waggle.driver.spark.SparkSessions;
import org.waggle.driver.spark.Versions;

/**
 * The folder of a table.
 *
 * @param log the files of its log
 */
record TableFolder(TableFormat format, Path root, List<FileStatus> log) {
    /** Returns the connector, if a session can use it. */
    Optional<Connector> connector(SparkSession spark) {
        return format.connector().filter(connector -> connector.isReady(spark));
    }

    /** Returns whether a folder has all of the table's data. */
    boolean isWithin(Path folder) {
        return Folders.contains(folder, root)
                || (format == TableFormat.ICEBERG && folder.equals(new Path(root, "data")));
    }

    /** Returns a test for the files that are refused without a connector. */
    Predicate<Path> mayHoldRemovedRows(Storage storage) {
        return format.mayHoldRemovedRows(
                log.stream().map(FileStatus::getPath).toList(),
                file -> new String(storage.read(file), StandardCharsets.UTF_8));
    }

    /** Says how to read the table through its connector; empty if Waggle uses none for its format. */
    Optional<String> advice() {
        if (SparkSessions.running().flatMap(this::connector).isPresent()) {
            return Optional.of("to read it through its connector, give its folder alone");
        }
        String release = Versions.current().spark().replaceFirst("(\\d+\\.\\d+).*", "$1");
        return format.connector().map(connector -> "to read it through its connector, " + connector.advice(release));
    }

    /** Returns the start of a sentence about the table. */
    String described() {
        return "%s is a table in the %s format".formatted(Storage.shown(root), format.sparkName());
    }
}
