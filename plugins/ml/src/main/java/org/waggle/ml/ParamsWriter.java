package org.waggle.ml;

import org.apache.hadoop.fs.Path;
import org.apache.spark.ml.util.MLWriter;
import org.waggle.driver.spark.files.DriverFiles;
import org.waggle.driver.spark.files.SharedPaths;

/** Saves Params, even to a folder that only the driver can access. Spark's own writer runs in a task. */
final class ParamsWriter extends MLWriter {
    private final MLWriter standard;

    ParamsWriter(MLWriter standard) {
        this.standard = standard;
    }

    @Override
    public void saveImpl(String path) {
        DriverFiles files = DriverFiles.of(sparkSession());
        new SharedPaths(files.spark()).requirePipelineMetadata(new Path(path));
        try (DriverFiles.Writable folder = files.writable(new Path(path))) {
            standard.session(sparkSession()).saveImpl(folder.path().toString());
        }
    }
}
