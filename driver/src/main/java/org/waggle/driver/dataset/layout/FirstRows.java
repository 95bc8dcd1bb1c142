package org.waggle.driver.dataset.layout;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.hadoop.fs.FileStatus;
import org.apache.parquet.schema.LogicalTypeAnnotation;
import org.apache.parquet.schema.Type;
import org.waggle.common.storage.Storage;
import org.waggle.driver.dataset.reader.FileRecords;
import org.waggle.driver.dataset.reader.LineDecoder;
import org.waggle.driver.dataset.reader.ParquetFiles;
import org.waggle.driver.dataset.schema.Schema;
import org.waggle.executor.prompt.task.DataFormat;

/** Reads the start of a data file without Spark. Its methods throw a RunException if the file cannot be read. */
public record FirstRows(Storage storage, DataFormat format, FileStatus file) {
    private static final int MAX_ROWS = 1000;

    /** Returns the columns of the first rows, and their types. */
    public Schema schema() {
        Schema schema = new Schema();
        if (format == DataFormat.PARQUET) {
            return schema.addTypes(ParquetFiles.types(storage, file.getPath()));
        }
        read(column -> true, MAX_ROWS, schema::add);
        return schema;
    }

    /** Returns the values of a top-level column that are named like image files. */
    public List<String> imagePaths(String column) {
        // Other columns of Parquet files may hold the images themselves.
        Predicate<Type> isNames = type -> type.getName().equals(column)
                && LogicalTypeAnnotation.stringType().equals(type.getLogicalTypeAnnotation());
        List<String> values = new ArrayList<>();
        read(isNames, MAX_ROWS, row -> values.add(row.path(column).asText().strip()));
        return values.stream().filter(DataFormat.IMAGES::fits).toList();
    }

    /** Passes on the first rows of a Parquet file, with only some top-level columns. */
    public void columns(List<String> names, int rows, Consumer<JsonNode> consumer) {
        read(type -> names.contains(type.getName()), rows, consumer);
    }

    private void read(Predicate<Type> isWanted, int rows, Consumer<JsonNode> consumer) {
        FileRecords.read(
                storage,
                format,
                file,
                isWanted,
                rows,
                record -> consumer.accept(LineDecoder.parsedOrMissing(record.text())));
    }
}
