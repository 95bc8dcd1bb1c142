package org.waggle.driver.table;

import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.waggle.common.storage.Storage;
import org.waggle.driver.dataset.source.TableSchemaInference;
import org.waggle.driver.resolve.RunResolutionContext;
import org.waggle.driver.spark.HadoopSettings;

/**
 * Finds a table's image column. Needed when the caller names the prompt column, which turns off the recipe's own column
 * detection.
 */
public final class ImageTables {
    private ImageTables() {}

    /** Returns the column with the images; empty if there is none, or the model does not generate images. */
    public static String column(Dataset<Row> table, String model) {
        Storage storage = new Storage(HadoopSettings.of(table.sparkSession()));
        return TableSchemaInference.imageColumn(table.schema())
                .filter(column ->
                        RunResolutionContext.generatesImages(storage, TableTraining.model(table.sparkSession(), model)))
                .orElse("");
    }
}
