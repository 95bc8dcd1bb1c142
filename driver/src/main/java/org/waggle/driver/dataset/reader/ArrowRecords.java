package org.waggle.driver.dataset.reader;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.LocalDate;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.apache.arrow.compression.CommonsCompressionFactory;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.ipc.ArrowStreamReader;
import org.apache.arrow.vector.types.pojo.ArrowType;
import org.apache.arrow.vector.types.pojo.DictionaryEncoding;
import org.apache.arrow.vector.types.pojo.Field;
import org.jspecify.annotations.Nullable;
import org.waggle.common.arrow.Allocators;
import org.waggle.driver.dataset.schema.SizeLimit;

/** Reads the rows of an Arrow IPC stream, as {@code save_to_disk} writes it, one record batch at a time. */
final class ArrowRecords implements DataRecord.Reader {
    private static final byte[] FILE_MAGIC = "ARROW1\0\0".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] MESSAGE_MARKER = {-1, -1, -1, -1};

    private final BufferAllocator allocator = Allocators.child("dataset");
    private final ArrowStreamReader reader;
    private int indexInBatch;
    private long rows;

    private ArrowRecords(InputStream in) {
        reader = new ArrowStreamReader(in, allocator, CommonsCompressionFactory.INSTANCE);
    }

    static ArrowRecords open(PackedFile file) throws IOException {
        byte[] head;
        try (InputStream in = file.open()) {
            head = in.readNBytes(DataText.HEAD);
        }
        // Arrow's file format is a stream between a magic number and a footer.
        boolean hasMagic = Arrays.equals(Arrays.copyOf(head, FILE_MAGIC.length), FILE_MAGIC);
        if (!hasMagic && !Arrays.equals(Arrays.copyOf(head, MESSAGE_MARKER.length), MESSAGE_MARKER)) {
            FileFormatCheck.refusePlaceholder(file.path(), new String(head, StandardCharsets.UTF_8));
            throw new IOException("it is not an Arrow file");
        }
        InputStream in = file.open();
        in.skipNBytes(hasMagic ? FILE_MAGIC.length : 0);
        return new ArrowRecords(in);
    }

    @Override
    public @Nullable DataRecord next() throws IOException {
        try {
            VectorSchemaRoot batch = reader.getVectorSchemaRoot();
            while (indexInBatch >= batch.getRowCount()) {
                if (!reader.loadNextBatch()) {
                    return null;
                }
                indexInBatch = 0;
            }
            return record(batch.getFieldVectors(), indexInBatch++);
        } catch (RuntimeException e) {
            throw new IOException("its Arrow data are corrupt after row %d (%s)".formatted(rows, e.getMessage()), e);
        }
    }

    private DataRecord record(List<FieldVector> columns, int index) throws IOException {
        if (columns.stream()
                        .mapToLong(column -> ArrowSize.of(column, index, index + 1))
                        .sum()
                > SizeLimit.TEXT_BYTES) {
            return DataRecord.wrong(++rows, DataRecord.OVERSIZED);
        }
        ObjectNode row = LineDecoder.JSON.createObjectNode();
        for (FieldVector column : columns) {
            JsonNode value = json(column.getField(), column.getObject(index));
            // As in Parquet files and tables, 2.0 is 2 in a column, but stays a float in a tool's arguments.
            row.set(column.getName(), value.isNumber() ? ColumnDecoder.number(value.asText()) : value);
        }
        return DataRecord.of(LineDecoder.JSON.writeValueAsBytes(row), ++rows);
    }

    private JsonNode json(Field field, @Nullable Object value) throws IOException {
        DictionaryEncoding encoding = field.getDictionary();
        if (encoding != null && value instanceof Number index) {
            FieldVector values = reader.lookup(encoding.getId()).getVector();
            return json(values.getField(), values.getObject(index.intValue()));
        }
        if (value instanceof List<?> items) {
            ArrayNode list = LineDecoder.JSON.createArrayNode();
            for (Object item : items) {
                list.add(json(field.getChildren().get(0), item));
            }
            return list;
        }
        if (value instanceof Map<?, ?> struct) {
            ObjectNode object = LineDecoder.JSON.createObjectNode();
            for (Field child : field.getChildren()) {
                // A struct has the keys of all rows: null stands for a key that this row never had.
                if (struct.get(child.getName()) != null) {
                    object.set(child.getName(), json(child, struct.get(child.getName())));
                }
            }
            return object;
        }
        return scalar(field, value);
    }

    private static JsonNode scalar(Field field, @Nullable Object value) throws IOException {
        if (value == null || (value instanceof Number number && Double.isNaN(number.doubleValue()))) {
            return LineDecoder.JSON.nullNode();
        }
        if ((value instanceof Double || value instanceof Float) && Double.isFinite(((Number) value).doubleValue())) {
            return JsonNodeFactory.instance.numberNode(Double.parseDouble(value.toString()));
        }
        if (value instanceof Number count && field.getType() instanceof ArrowType.Date) {
            return JsonNodeFactory.instance.textNode(
                    LocalDate.ofEpochDay(count.longValue()).toString());
        }
        if (value instanceof Number count && field.getType() instanceof ArrowType.Timestamp type) {
            return JsonNodeFactory.instance.textNode(
                    Instant.EPOCH.plus(count.longValue(), unit(type)).toString());
        }
        if (value instanceof Number) {
            return ColumnDecoder.number(value.toString());
        }
        if ("arrow.json".equals(field.getMetadata().get("ARROW:extension:name"))) {
            return LineDecoder.JSON.readTree(value.toString());
        }
        return value instanceof Boolean || value instanceof byte[]
                ? LineDecoder.JSON.valueToTree(value)
                : JsonNodeFactory.instance.textNode(value.toString());
    }

    private static ChronoUnit unit(ArrowType.Timestamp type) {
        return switch (type.getUnit()) {
            case SECOND -> ChronoUnit.SECONDS;
            case MILLISECOND -> ChronoUnit.MILLIS;
            case MICROSECOND -> ChronoUnit.MICROS;
            case NANOSECOND -> ChronoUnit.NANOS;
        };
    }

    @Override
    public void close() throws IOException {
        try (allocator) {
            reader.close();
        }
    }
}
