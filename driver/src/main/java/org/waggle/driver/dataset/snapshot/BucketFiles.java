package org.waggle.driver.dataset.snapshot;

import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.apache.hadoop.fs.Path;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.RowFactory;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.StructType;
import org.waggle.common.storage.Storage;
import org.waggle.driver.dataset.reader.RowLocation;
import org.waggle.driver.dataset.validation.RowStatus;
import org.waggle.driver.dataset.validation.ValidatedRows;

/** Writes the files of one bucket (hash partition) of a dataset snapshot, and counts the bucket's rows. */
final class BucketFiles implements AutoCloseable {
    static final String STATUS = "fate";
    static final String FILE = "file";
    static final String ROWS = "rows";
    static final String BYTES = "bytes";

    /**
     * The summary field with the number of problems in a file. With sequence packing, each packed sequence counts as
     * one.
     */
    static final String EXAMPLES = "examples";

    /** The number of truncated rows in a file. */
    static final String TRUNCATED = "truncated";

    /** The summary field that names a dataset column which some problems lack. */
    static final String COLUMN = "column";

    /** The summary field with the reason why the rows of an entry are invalid. */
    static final String REASON = "reason";

    /** The summary field with the location of one invalid row, as returned by {@link RowLocation#kept}. */
    static final String EXAMPLE = "example";

    /**
     * Schema of a bucket's summary. Each file has one entry with its name, row count and size, and each status without
     * a file has one with an empty name; invalid rows have one entry per reason. Further entries count each column's
     * missing values.
     */
    static final StructType SUMMARY_SCHEMA = new StructType()
            .add(STATUS, DataTypes.StringType)
            .add(FILE, DataTypes.StringType)
            .add(ROWS, DataTypes.LongType)
            .add(BYTES, DataTypes.LongType)
            .add(COLUMN, DataTypes.StringType)
            .add(REASON, DataTypes.StringType)
            .add(EXAMPLE, RowLocation.KEPT)
            .add(EXAMPLES, DataTypes.LongType)
            .add(TRUNCATED, DataTypes.LongType);

    private final Storage storage;
    private final Path folder;
    private final Map<RowStatus, Packer> packers;
    private final Map<RowStatus, Long> counts = new EnumMap<>(RowStatus.class);
    private final Map<RowStatus, SplitFiles> files = new EnumMap<>(RowStatus.class);
    private final Map<String, Long> absent = new TreeMap<>();
    private final DropReasons reasons = new DropReasons();

    BucketFiles(Storage storage, Path folder, Map<RowStatus, Packer> packers) {
        this.packers = packers;
        this.storage = storage;
        this.folder = folder;
    }

    void add(RowStatus status, Row row) throws IOException {
        if (status == RowStatus.INVALID) {
            reasons.add(row.getAs(ValidatedRows.REASON), row.getAs(ValidatedRows.EXAMPLE));
            return;
        }
        counts.merge(status, 1L, Long::sum);
        if (status.isKept()) {
            row.<String>getAs(ValidatedRows.ABSENT).lines().forEach(column -> absent.merge(column, 1L, Long::sum));
            SplitFiles file = files.get(status);
            if (file == null) {
                Path stem = stem(status, row.getAs(ValidatedRows.BUCKET));
                file = new SplitFiles(storage, stem, status, packers.get(status), SplitFiles.FILE_BYTES);
                files.put(status, file);
            }
            file.add(ValidatedRows.problem(row));
        }
    }

    /** Finishes the files and returns the bucket's summary. */
    List<Row> finish() throws IOException {
        List<Row> summaries = new ArrayList<>();
        for (Map.Entry<RowStatus, Long> count : counts.entrySet()) {
            RowStatus status = count.getKey();
            SplitFiles file = files.get(status);
            summaries.addAll(
                    file == null
                            ? List.of(RowFactory.create(status.name(), "", count.getValue(), 0L, "", "", null, 0L, 0L))
                            : file.finish());
        }
        absent.forEach((column, rows) -> summaries.add(RowFactory.create("", "", rows, 0L, column, "", null, 0L, 0L)));
        reasons.mostCommon()
                .forEach(reason -> summaries.add(RowFactory.create(
                        RowStatus.INVALID.name(), "", reason.rows(), 0L, "", reason.text(), reason.example(), 0L, 0L)));
        return summaries;
    }

    @Override
    public void close() {
        files.values().forEach(SplitFiles::close);
    }

    private Path stem(RowStatus split, int bucket) {
        return new Path(folder, "%s%05d".formatted(prefix(split), bucket));
    }

    /** Returns the file name prefix of a split. */
    static String prefix(RowStatus split) {
        return split.name().toLowerCase(Locale.ROOT).replace('_', '-') + "-";
    }
}
