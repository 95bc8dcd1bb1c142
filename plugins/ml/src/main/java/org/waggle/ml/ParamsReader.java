package org.waggle.ml;

import org.apache.hadoop.fs.Path;
import org.apache.spark.ml.util.DefaultParamsReader;
import org.waggle.common.storage.LiteralPaths;
import org.waggle.driver.spark.files.DriverFiles;

/** Loads Params, even from a folder that only the driver can access. Spark's own reader runs in a task. */
class ParamsReader<T> extends DefaultParamsReader<T> {
    @Override
    public T load(String path) {
        Path metadata = DriverFiles.of(sparkSession()).readable(new Path(path, "metadata"));
        return super.load(LiteralPaths.glob(metadata.getParent()));
    }
}
