package org.waggle.driver.table;

import com.fasterxml.jackson.databind.node.TextNode;
import java.util.List;
import java.util.function.Supplier;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.waggle.common.storage.Storage;
import org.waggle.driver.dataset.source.TableSchemaInference;
import org.waggle.driver.run.resolve.ModelFacts;
import org.waggle.driver.spark.HadoopSettings;
import org.waggle.executor.prompt.task.RowTask;

/**
 * Finds a table's image column. Needed when the caller names the prompt column, which turns off the recipe's own column
 * detection.
 */
public final class ImageTables {
    private ImageTables() {}

    /**
     * Returns the recipe overrides that give the images their role: the completion for a model that generates images,
     * or part of the prompt for one that reads them. There are none for other models, or without such a column.
     */
    public static List<String> overrides(Dataset<Row> table, String model) {
        Storage storage = HadoopSettings.storage(table.sparkSession());
        Supplier<String> source = () -> TableTraining.model(table.sparkSession(), model);
        return TableSchemaInference.imageColumn(table.schema())
                .filter(column -> ModelFacts.generatesImages(storage, source.get()))
                .map(column -> override(RowTask.COMPLETION, column))
                .or(() -> TableSchemaInference.promptImageColumn(table.schema())
                        .filter(column -> ModelFacts.readsImages(storage, source.get()))
                        .map(column -> override(RowTask.IMAGES, column)))
                .stream()
                .toList();
    }

    private static String override(String role, String column) {
        return "task.columns.%s=%s".formatted(role, new TextNode(column));
    }
}
