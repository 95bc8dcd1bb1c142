package org.waggle.driver.dataset.reader;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import org.apache.hadoop.fs.Path;
import org.apache.parquet.column.page.PageReadStore;
import org.apache.parquet.example.data.Group;
import org.apache.parquet.example.data.simple.convert.GroupRecordConverter;
import org.apache.parquet.hadoop.ParquetFileReader;
import org.apache.parquet.io.ColumnIOFactory;
import org.apache.parquet.io.RecordReader;
import org.apache.parquet.schema.GroupType;
import org.apache.parquet.schema.LogicalTypeAnnotation;
import org.apache.parquet.schema.MessageType;
import org.apache.parquet.schema.Type;
import org.jspecify.annotations.Nullable;
import org.waggle.common.storage.Storage;
import org.waggle.driver.dataset.schema.Schema;
import org.waggle.driver.spark.files.ParquetReaders;

/** Reads what column inference needs from one Parquet file, without Spark. */
public record ParquetSchema(Storage storage, Path file) {
    /** Returns the columns' types, from the footer alone. */
    public Schema types() throws IOException {
        try (ParquetFileReader reader = open()) {
            return new Schema().addTypes(element(reader.getFileMetaData().getSchema()));
        }
    }

    /**
     * Reads only one top-level column, and returns a schema with its value range or list length; an empty schema if the
     * file lacks the column.
     */
    public Schema range(String column) throws IOException {
        Schema schema = new Schema();
        try (ParquetFileReader reader = open()) {
            MessageType all = reader.getFileMetaData().getSchema();
            if (!all.containsField(column)) {
                return schema;
            }
            MessageType one = new MessageType(all.getName(), all.getType(column));
            reader.setRequestedSchema(one);
            for (PageReadStore pages = reader.readNextRowGroup(); pages != null; pages = reader.readNextRowGroup()) {
                RecordReader<Group> rows =
                        new ColumnIOFactory().getColumnIO(one).getRecordReader(pages, new GroupRecordConverter(one));
                for (long row = 0; row < pages.getRowCount(); row++) {
                    measure(rows.read(), one.getType(0), schema);
                }
            }
        }
        return schema;
    }

    /** Returns a reader of the rows with only one top-level column; null if the file lacks it or it is not text. */
    public DataRecord.@Nullable Reader records(String column) throws IOException {
        ParquetFileReader reader = open();
        MessageType all = reader.getFileMetaData().getSchema();
        if (!all.containsField(column)
                || !LogicalTypeAnnotation.stringType()
                        .equals(all.getType(column).getLogicalTypeAnnotation())) {
            reader.close();
            return null;
        }
        return new ParquetRecords(reader, new MessageType(all.getName(), all.getType(column)));
    }

    private static void measure(Group row, Type column, Schema schema) {
        int values = row.getFieldRepetitionCount(0);
        if (column.isRepetition(Type.Repetition.REPEATED)) {
            schema.measureList(column.getName(), values);
        } else if (values > 0 && column.isPrimitive()) {
            schema.measureScalar(column.getName(), row.getValueToString(0, 0));
        } else if (values > 0 && isList(column)) {
            schema.measureList(column.getName(), row.getGroup(0, 0).getFieldRepetitionCount(0));
        }
    }

    private static boolean isList(Type type) {
        return LogicalTypeAnnotation.listType().equals(type.getLogicalTypeAnnotation());
    }

    /** Opens the file, which the caller must close. Throws if it is truncated or not Parquet. */
    public ParquetFileReader open() throws IOException {
        try {
            return ParquetReaders.open(storage, file);
        } catch (RuntimeException e) {
            // Parquet reports a wrong magic number as a plain RuntimeException.
            try (DataText text = DataText.open(new PackedFile(storage, file))) {
                FileFormatCheck.refusePlaceholder(file, text.head());
            }
            throw new IOException("it is not a Parquet file, or it is truncated", e);
        }
    }

    private static JsonNode sample(Type type) {
        return type.isRepetition(Type.Repetition.REPEATED)
                ? JsonNodeFactory.instance.arrayNode().add(element(type))
                : element(type);
    }

    private static JsonNode element(Type type) {
        if (type.isPrimitive()) {
            if (type.asPrimitiveType().getPrimitiveTypeName().javaType.isPrimitive()) {
                return Schema.ANY_SCALAR;
            }
            return type.getLogicalTypeAnnotation() == null ? Schema.ANY_BINARY : Schema.ANY_TEXT;
        }
        GroupType group = type.asGroupType();
        if (isList(group)) {
            JsonNode item = element(group.getType(0));
            // The standard encoding wraps each item in a group with a single field.
            return JsonNodeFactory.instance
                    .arrayNode()
                    .add(item.size() == 1 ? item.elements().next() : item);
        }
        ObjectNode object = JsonNodeFactory.instance.objectNode();
        group.getFields().forEach(field -> object.set(field.getName(), sample(field)));
        return object;
    }
}
