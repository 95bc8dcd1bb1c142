package org.waggle.driver.spark.files;

import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.permission.FsPermission;
import org.apache.spark.sql.DataFrameWriter;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SaveMode;
import org.waggle.common.storage.Storage;
import org.waggle.common.storage.Umask;

/** A folder that Spark's writer fills by the user's umask rather than Hadoop's, without changing the session. */
public record ParquetFolder(Storage storage, Path folder) {
    /** Writes rows into the folder, which must not exist. */
    public void write(DataFrameWriter<Row> rows) {
        // HDFS's cached client ignores options, so the folder guards the files until they have their permissions.
        storage.makeFolder(folder);
        rows.options(storage.writerOptions(folder)).mode(SaveMode.Append).parquet(folder.toString());
        if (storage.writerOptions(folder).isEmpty() && !storage.umask(folder).equals(Umask.USUAL)) {
            FsPermission permission = new FsPermission(storage.umask(folder).file());
            storage.list(folder).stream()
                    .filter(FileStatus::isFile)
                    .forEach(file -> storage.setPermission(file.getPath(), permission));
        }
    }
}
