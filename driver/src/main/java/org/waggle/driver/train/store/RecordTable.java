package org.waggle.driver.train.store;

import java.lang.reflect.RecordComponent;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.hadoop.fs.Path;
import org.apache.parquet.schema.MessageType;
import org.apache.parquet.schema.MessageTypeParser;
import org.waggle.common.data.Records;
import org.waggle.common.storage.Storage;

/**
 * A Parquet table of Java records, partitioned by step. Each record component is a column, named in snake_case.
 *
 * @param root the table's folder
 */
public record RecordTable(Storage storage, Path root) {
    /** Writes the rows of a step, which are of one type. An empty step has no partition. */
    public void write(int step, List<? extends Record> rows) {
        if (rows.isEmpty()) {
            return;
        }
        Path file = new RolloutTable(storage, root).part(step, 0);
        MessageType schema = schema(rows.get(0).getClass());
        storage.makeFolder(file.getParent());
        ParquetRows.write(
                storage,
                file,
                schema,
                rows.stream().map(row -> writer(schema, row)).iterator());
    }

    /** Deletes the partitions of later steps. */
    public void deleteAfter(int step) {
        new RolloutTable(storage, root).deleteAfter(step);
    }

    private static MessageType schema(Class<?> type) {
        return MessageTypeParser.parseMessageType(Stream.of(type.getRecordComponents())
                .map(RecordTable::column)
                .collect(Collectors.joining(" ", "message row { ", " }")));
    }

    private static String column(RecordComponent component) {
        String name = component.getName().replaceAll("([A-Z])", "_$1").toLowerCase(Locale.ROOT);
        return switch (component.getType().getSimpleName()) {
            case "int" -> "required int32 %s;".formatted(name);
            case "double" -> "required double %s;".formatted(name);
            case "String" -> "required binary %s (STRING);".formatted(name);
            case "double[]" ->
                "required group %s (LIST) { repeated group list { required double element; } }".formatted(name);
            default ->
                throw new IllegalArgumentException(
                        "Invalid column: %s (must be int, double, double[] or String)".formatted(component));
        };
    }

    private static Consumer<RowConsumer> writer(MessageType schema, Record row) {
        List<Object> values = List.copyOf(Records.values(row).values());
        return out -> out.row(() -> {
            for (int column = 0; column < values.size(); column++) {
                write(out, schema.getFieldName(column), values.get(column));
            }
        });
    }

    private static void write(RowConsumer out, String name, Object value) {
        if (value instanceof Integer integer) {
            out.integer(name, integer.intValue());
        } else if (value instanceof Double number) {
            out.number(name, number);
        } else if (value instanceof double[] numbers) {
            out.numbers(name, numbers);
        } else {
            out.text(name, (String) value);
        }
    }
}
