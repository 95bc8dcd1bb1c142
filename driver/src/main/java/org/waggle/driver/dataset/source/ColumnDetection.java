package org.waggle.driver.dataset.source;

import java.util.List;
import java.util.SortedMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.waggle.driver.dataset.format.DatasetFormats;
import org.waggle.driver.dataset.imagefolder.ImageColumns;
import org.waggle.driver.dataset.schema.Schema;

/**
 * Detects the role of each column of files or a table.
 *
 * @param measure records all values of some top-level columns in the schema, if that was built from types alone
 */
record ColumnDetection(Schema schema, Consumer<List<String>> measure) {
    /**
     * Returns the column of each role, or throws a RunException if no column can be the prompt.
     *
     * @param path names the data in messages
     * @param generatesImages whether the model generates the data's images; called only if there are some
     */
    SortedMap<String, String> roles(String path, BooleanSupplier generatesImages) {
        return new ImageColumns(schema)
                .roles(path, generatesImages)
                .orElseGet(() -> DatasetFormats.roles(schema, path, measure));
    }
}
