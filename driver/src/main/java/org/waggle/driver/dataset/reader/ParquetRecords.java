package org.waggle.driver.dataset.reader;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.util.function.Predicate;
import org.apache.hadoop.fs.Path;
import org.apache.parquet.column.page.PageReadStore;
import org.apache.parquet.example.data.Group;
import org.apache.parquet.example.data.simple.convert.GroupRecordConverter;
import org.apache.parquet.hadoop.ParquetFileReader;
import org.apache.parquet.io.ColumnIOFactory;
import org.apache.parquet.io.RecordReader;
import org.apache.parquet.schema.LogicalTypeAnnotation;
import org.apache.parquet.schema.MessageType;
import org.apache.parquet.schema.Type;
import org.jspecify.annotations.Nullable;
import org.waggle.common.storage.Storage;

/** Reads the names and captions of images from a Parquet file. A folder is listed before Spark has started. */
public final class ParquetRecords implements DataRecord.Reader {
    private final ParquetFileReader file;
    private final MessageType schema;
    private @Nullable RecordReader<Group> rowGroup;
    private long leftInGroup;
    private long rows;

    /** Opens the top-level columns that pass a test. */
    public ParquetRecords(Storage storage, Path path, Predicate<Type> isWanted) throws IOException {
        file = ParquetFiles.open(storage, path);
        MessageType all = file.getFileMetaData().getSchema();
        schema = new MessageType(
                all.getName(), all.getFields().stream().filter(isWanted).toList());
        file.setRequestedSchema(schema);
    }

    @Override
    public @Nullable DataRecord next() throws IOException {
        while (rowGroup == null || leftInGroup == 0) {
            PageReadStore pages = file.readNextRowGroup();
            if (pages == null) {
                return null;
            }
            rowGroup =
                    new ColumnIOFactory().getColumnIO(schema).getRecordReader(pages, new GroupRecordConverter(schema));
            leftInGroup = pages.getRowCount();
        }
        leftInGroup--;
        return DataRecord.of(LineDecoder.JSON.writeValueAsBytes(object(rowGroup.read())), ++rows);
    }

    private static ObjectNode object(Group group) {
        ObjectNode object = LineDecoder.JSON.createObjectNode();
        for (int field = 0; field < group.getType().getFieldCount(); field++) {
            object.set(group.getType().getFieldName(field), first(group, field));
        }
        return object;
    }

    private static JsonNode first(Group group, int field) {
        return group.getFieldRepetitionCount(field) == 0 ? LineDecoder.JSON.nullNode() : value(group, field, 0);
    }

    private static JsonNode value(Group group, int field, int index) {
        Type type = group.getType().getType(field);
        if (!type.isPrimitive()) {
            Group nested = group.getGroup(field, index);
            return LogicalTypeAnnotation.listType().equals(type.getLogicalTypeAnnotation())
                    ? list(nested)
                    : object(nested);
        }
        String text = group.getValueToString(field, index);
        return type.asPrimitiveType().getPrimitiveTypeName().javaType.isPrimitive()
                ? ColumnDecoder.number(text)
                : LineDecoder.JSON.getNodeFactory().textNode(text);
    }

    private static ArrayNode list(Group items) {
        ArrayNode list = LineDecoder.JSON.createArrayNode();
        for (int i = 0; i < items.getFieldRepetitionCount(0); i++) {
            JsonNode item = value(items, 0, i);
            // The standard encoding wraps each item in a group with a single field.
            list.add(item.size() == 1 ? item.elements().next() : item);
        }
        return list;
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
