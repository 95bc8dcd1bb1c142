package org.waggle.driver.spark.files;

import java.io.IOException;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.Path;
import org.apache.parquet.HadoopReadOptions;
import org.apache.parquet.hadoop.ParquetFileReader;
import org.apache.parquet.hadoop.util.HadoopInputFile;
import org.waggle.common.storage.Storage;

/**
 * Opens Parquet files with a storage's Hadoop settings. If given no settings, Parquet parses Hadoop's XML defaults
 * again for each file.
 */
public final class ParquetReaders {
    private ParquetReaders() {}

    /** Opens a file and reads its footer. */
    public static ParquetFileReader open(Storage storage, Path file) throws IOException {
        Configuration configuration = storage.configuration(file);
        return ParquetFileReader.open(
                HadoopInputFile.fromPath(file, configuration),
                HadoopReadOptions.builder(configuration, file).build());
    }
}
