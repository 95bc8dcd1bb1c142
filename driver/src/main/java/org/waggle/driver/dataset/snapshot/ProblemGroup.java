package org.waggle.driver.dataset.snapshot;

import java.nio.charset.StandardCharsets;
import java.util.IdentityHashMap;
import org.apache.parquet.column.page.PageReadStore;
import org.apache.parquet.example.data.Group;
import org.apache.parquet.example.data.simple.convert.GroupRecordConverter;
import org.apache.parquet.io.ColumnIOFactory;
import org.apache.parquet.io.RecordReader;
import org.apache.parquet.io.api.Binary;
import org.waggle.common.data.Problem;
import org.waggle.driver.dataset.validation.ValidatedRows;

/**
 * The decoded values of one row group. A row becomes a problem only on request, because a shuffled order takes one row
 * from each group that it reads.
 */
final class ProblemGroup {
    /** The header and padding of an array. */
    private static final int ARRAY_BYTES = 24;

    /** UTF-8 text, [columns, rows]. Rows that share an entry of Parquet's dictionary share an array. */
    private final byte[][][] values;

    private final long bytes;

    ProblemGroup(PageReadStore pages) {
        int rows = Math.toIntExact(pages.getRowCount());
        values = new byte[ProblemFile.SCHEMA.getFieldCount()][rows][];
        RecordReader<Group> reader = new ColumnIOFactory()
                .getColumnIO(ProblemFile.SCHEMA)
                .getRecordReader(pages, new GroupRecordConverter(ProblemFile.SCHEMA));
        IdentityHashMap<Binary, byte[]> distinct = new IdentityHashMap<>();
        for (int row = 0; row < rows; row++) {
            Group read = reader.read();
            for (int column = 0; column < values.length; column++) {
                values[column][row] = distinct.computeIfAbsent(read.getBinary(column, 0), Binary::getBytes);
            }
        }
        bytes = (long) Long.BYTES * rows * values.length
                + distinct.values().stream()
                        .mapToLong(value -> (long) ARRAY_BYTES + value.length)
                        .sum();
    }

    Problem problem(int row) {
        return ValidatedRows.problemOf(
                column -> new String(values[ProblemFile.SCHEMA.getFieldIndex(column)][row], StandardCharsets.UTF_8));
    }

    /** Returns the heap that it takes. Its size in the file can be a hundredth of that. */
    long bytes() {
        return bytes;
    }
}
