package org.waggle.ml;

import org.apache.spark.ml.param.Params;
import org.apache.spark.ml.util.DefaultParamsWriter;
import org.apache.spark.ml.util.MLWriter;
import org.waggle.driver.spark.files.SavedParams;
import scala.Option;

/** Saves a stage's Params as {@link SavedParams}. */
final class ParamsWriter extends MLWriter {
    private final Params stage;

    ParamsWriter(Params stage) {
        this.stage = stage;
    }

    @Override
    @SuppressWarnings("deprecation") // Spark 3.5 has no such method for a session.
    public void saveImpl(String path) {
        new SavedParams(sparkSession(), path)
                .write(DefaultParamsWriter.getMetadataToSave(stage, sc(), Option.empty(), Option.empty()));
    }
}
