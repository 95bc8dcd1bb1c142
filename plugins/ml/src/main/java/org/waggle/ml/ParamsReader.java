package org.waggle.ml;

import org.apache.hadoop.fs.Path;
import org.apache.spark.ml.param.Param;
import org.apache.spark.ml.param.Params;
import org.apache.spark.ml.util.DefaultParamsReader;
import org.waggle.common.storage.LiteralPaths;
import org.waggle.common.warning.WarningKind;
import org.waggle.driver.spark.files.DriverFiles;
import org.waggle.driver.spark.files.SavedParams;
import org.waggle.driver.table.InferenceHints;

/** Loads Params, even from a folder that only the driver can access. Spark's own reader runs in a task. */
class ParamsReader<T> extends DefaultParamsReader<T> {
    @Override
    public T load(String path) {
        new SavedParams(sparkSession(), path).requireAccess();
        Path metadata = DriverFiles.of(sparkSession()).readable(new Path(path, "metadata"));
        return super.load(LiteralPaths.glob(metadata.getParent()));
    }

    /** Empties a param that could make a loaded stage run code, with a warning if it had a value. */
    static void unload(Params stage, Param<String> param, String path, String what, String setter) {
        if (!stage.getOrDefault(param).isEmpty()) {
            InferenceHints.print(WarningKind.SAVED_CODE_NOT_LOADED.of(
                    "%s was saved with %s, which is not loaded; call %s to use one".formatted(path, what, setter)));
        }
        stage.setDefault(param, "");
        stage.clear(param);
    }
}
