package org.waggle.driver.dataset.source;

import java.util.Map;
import java.util.function.BooleanSupplier;

/**
 * What the detection of columns needs to know about the model that will read the data.
 *
 * @param generatesImages whether it generates the data's images; called only if there are some
 * @param trainedColumns the columns of its earlier training by role
 */
public record ReadingModel(BooleanSupplier generatesImages, Map<String, String> trainedColumns) {
    /** A language model that Waggle has not trained. */
    public static final ReadingModel OF_TEXT = new ReadingModel(() -> false, Map.of());
}
