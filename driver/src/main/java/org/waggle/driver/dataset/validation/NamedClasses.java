package org.waggle.driver.dataset.validation;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.primitives.Longs;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.spark.sql.Row;
import org.waggle.driver.dataset.format.DatasetFormats;
import org.waggle.driver.dataset.reader.RowDecoder;
import org.waggle.driver.dataset.schema.BadRow;
import org.waggle.driver.dataset.source.ClassLabels;
import org.waggle.executor.prompt.task.RowTask;

/**
 * Replaces the class indices that a model would have to write with the names of their classes.
 *
 * @param names the class names of each such column
 */
public record NamedClasses(RowDecoder decoder, Map<String, List<String>> names) implements RowDecoder.Wrapper {
    /**
     * Returns a decoder that names the classes in the completion's and the answer's column. Indices stay if they point
     * to the choices of a question, or if only the user's code reads them.
     */
    public static RowDecoder of(
            RowDecoder decoder, Map<String, String> roles, RequiredColumns required, ClassLabels classes) {
        Consumers consumers = required.consumers();
        boolean isWritten = consumers.imitate()
                || consumers.train().rewards().values().stream().anyMatch(Consumers::needsAnswer);
        Map<String, List<String>> names = new TreeMap<>(classes.names());
        names.keySet()
                .removeIf(column -> Stream.of(RowTask.COMPLETION, RowTask.ANSWER)
                        .noneMatch(role -> column.equalsIgnoreCase(roles.get(role))));
        return names.isEmpty() || !isWritten || DatasetFormats.hasChoices(roles)
                ? decoder
                : new NamedClasses(decoder, names);
    }

    @Override
    public JsonNode decode(Row row) throws BadRow {
        JsonNode values = decoder.decode(row);
        for (Map.Entry<String, List<String>> column : names.entrySet()) {
            // Typed columns are decoded from the text that Spark casts them to.
            Long index = Longs.tryParse(values.path(column.getKey()).asText());
            List<String> classes = column.getValue();
            if (index != null) {
                if (index < 0 || index >= classes.size()) {
                    throw new BadRow(
                            "column '%s' is %s (must be a class from 0 to %d)",
                            column.getKey(), index, classes.size() - 1);
                }
                ((ObjectNode) values).put(column.getKey(), classes.get(index.intValue()));
            }
        }
        return values;
    }
}
