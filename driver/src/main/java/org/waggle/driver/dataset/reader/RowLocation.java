package org.waggle.driver.dataset.reader;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.io.Text;
import org.apache.hadoop.util.LineReader;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.catalyst.expressions.GenericRowWithSchema;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.StructType;
import org.waggle.common.failure.OneLine;
import org.waggle.common.storage.SerializableStorage;
import org.waggle.common.storage.Storage;
import org.waggle.driver.dataset.schema.ColumnPath;
import org.waggle.driver.dataset.schema.SizeLimit;
import org.waggle.driver.spark.HadoopSettings;
import org.waggle.driver.spark.OnExecutor;
import org.waggle.executor.prompt.task.DataFormat;

/**
 * Describes a row's location for error messages. A task that starts in the middle of a file has no line numbers, so
 * they are found on demand by rereading the file.
 */
public final class RowLocation {
    private static final String TEXT = "text";

    /** The maximum number of a row's characters to quote. */
    private static final int SHOWN = 120;

    /** The bytes of a PNG, JPEG, GIF or WebP file, which would leave no room for the values that identify a row. */
    private static final Pattern BASE64 = Pattern.compile("(iVBOR|/9j/|R0lGO|UklGR)[A-Za-z0-9+/=\\r\\n]{16,}+");

    /** Schema of the result of {@link #kept}: a location, or a line to search for in its file. */
    public static final StructType KEPT = new StructType()
            .add(TEXT, DataTypes.StringType)
            .add(RowColumns.FILE, DataTypes.StringType)
            .add(RowColumns.LINE, DataTypes.BinaryType);

    private final Storage storage;
    private String file = "";
    private long rowsBefore;

    public RowLocation(Storage storage) {
        this.storage = storage;
    }

    /** Advances to the next row of a partition. */
    public void next(Row row) {
        String path = row.getAs(RowColumns.FILE);
        rowsBefore = path.equals(file) ? rowsBefore + 1 : 0;
        file = path;
    }

    /** Returns a location that stays at the current row when this one advances. */
    public RowLocation copy() {
        RowLocation copy = new RowLocation(storage);
        copy.file = file;
        copy.rowsBefore = rowsBefore;
        return copy;
    }

    /** Returns the current row's location, such as {@code data/train.jsonl line 12}. */
    public String of(Row row) {
        if (file.isEmpty()) {
            return "a row with " + excerpt(row);
        }
        Path path = new Path(URI.create(file));
        Long number = row.getAs(RowColumns.ROW);
        boolean isRecord = row.schema().getFieldIndex(RowColumns.LINE).isDefined();
        if (isRecord && DataFormat.IMAGES.fits(path.getName())) {
            return Storage.shown(path);
        }
        if (DataFormat.ARROW.fits(path.getName()) || (isRecord && DataFormat.PARQUET.fits(path.getName()))) {
            return "%s row %d".formatted(Storage.shown(path), number);
        }
        if (isRecord) {
            return "%s line %d"
                    .formatted(
                            Storage.shown(path),
                            number == null ? lineNumber(path, row.getAs(RowColumns.LINE)) : number);
        }
        return "%s row %d".formatted(Storage.shown(path), 1 + (number == null ? rowsBefore : number));
    }

    /**
     * Returns the start of a table row's values, which identifies the row in error messages. Table rows have no line
     * numbers.
     */
    private static String excerpt(Row row) {
        String values = IntStream.range(0, row.size())
                .filter(i -> row.get(i) instanceof String text && !text.isEmpty() && !text.equals(ColumnText.OVERSIZED))
                .filter(i -> !ColumnPath.isInternal(row.schema().fieldNames()[i]))
                .mapToObj(i -> "%s '%s'"
                        .formatted(
                                row.schema().fieldNames()[i],
                                OneLine.of(BASE64.matcher(row.getString(i)).replaceAll("$1…"))))
                .collect(Collectors.joining(", "));
        return values.length() > SHOWN ? values.substring(0, SHOWN) + "…" : values.isEmpty() ? "nothing" : values;
    }

    /** Captures the current row's location, for {@link #resolver} to resolve later. */
    public Row kept(Row row) {
        boolean isCounted = row.schema().getFieldIndex(RowColumns.LINE).isEmpty() || row.getAs(RowColumns.ROW) != null;
        Object[] values =
                isCounted ? new Object[] {of(row), file, null} : new Object[] {"", file, row.getAs(RowColumns.LINE)};
        return new GenericRowWithSchema(values, KEPT);
    }

    /**
     * Returns a function that resolves the results of {@link #kept} on the driver. A task searches a file for a line.
     */
    public static Function<Row, String> resolver(JavaSparkContext spark) {
        return kept -> {
            String text = kept.getAs(TEXT);
            if (!text.isEmpty()) {
                return text;
            }
            SerializableStorage hadoop = new SerializableStorage(HadoopSettings.of(spark));
            return OnExecutor.forEach(spark, List.of(kept), row -> new RowLocation(hadoop.open()).searched(row))
                    .get(0);
        };
    }

    private String searched(Row kept) {
        Path path = new Path(URI.create(kept.getAs(RowColumns.FILE)));
        return "%s line %d".formatted(Storage.shown(path), lineNumber(path, kept.getAs(RowColumns.LINE)));
    }

    /**
     * Returns the one-based number of the file's first line that equals {@code wanted}. The first match suffices,
     * because identical lines have the same error.
     */
    private long lineNumber(Path path, byte[] wanted) {
        try (InputStream in = new PackedFile(storage, path).open();
                LineReader lines = new LineReader(in)) {
            Text line = new Text();
            long number = 0;
            while (lines.readLine(line, SizeLimit.TEXT_BYTES + 1) > 0) {
                number++;
                // The record of an oversized line has no bytes.
                if (wanted.length == 0
                        ? line.getLength() > SizeLimit.TEXT_BYTES
                        : Arrays.equals(line.getBytes(), 0, line.getLength(), wanted, 0, wanted.length)) {
                    return number;
                }
            }
            return number;
        } catch (IOException e) {
            throw new IllegalStateException("Cannot read %s again".formatted(path), e);
        }
    }
}
