package org.waggle.driver.table;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.apache.spark.api.java.function.MapFunction;
import org.apache.spark.api.java.function.MapPartitionsFunction;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Encoders;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.types.ArrayType;
import org.apache.spark.sql.types.DoubleType;
import org.apache.spark.sql.types.StringType;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.SerializableStorage;
import org.waggle.common.storage.Storage;
import org.waggle.driver.dataset.imagefolder.ImageColumns;
import org.waggle.driver.dataset.reader.JsonColumns;
import org.waggle.driver.dataset.reader.LineDecoder;
import org.waggle.driver.dataset.reader.RowDecoder;
import org.waggle.driver.dataset.reader.RowLocation;
import org.waggle.driver.dataset.schema.BadRow;
import org.waggle.driver.dataset.schema.RowValues;
import org.waggle.driver.dataset.source.ClassLabels;
import org.waggle.driver.dataset.source.DataOrigin;
import org.waggle.driver.dataset.source.DataOrigins;
import org.waggle.driver.dataset.source.FileSchemaInference;
import org.waggle.driver.dataset.source.MediaReferences;
import org.waggle.driver.dataset.source.OrcRows;
import org.waggle.driver.dataset.source.ParquetRows;
import org.waggle.driver.dataset.source.ReadingModel;
import org.waggle.driver.dataset.source.Source;
import org.waggle.driver.dataset.source.TableSchemaInference;
import org.waggle.driver.dataset.source.UnreadFiles;
import org.waggle.driver.spark.HadoopSettings;
import org.waggle.executor.prompt.task.BadRowAction;
import org.waggle.executor.prompt.task.DataFormat;
import org.waggle.executor.prompt.task.RowTask;

/** The rows of a path's data files. */
public final class FileRows {
    /** Which files of a dataset are read. */
    public enum Splits {
        /** All data files. */
        ALL,
        /** The validation and test files if there is a train split beside them, and else all. */
        EVALUATED
    }

    private final SparkSession spark;
    private final String path;
    private final DataOrigins origins;
    private final DataFormat format;
    private final DataOrigin files;

    /**
     * Finds the data files of all splits.
     *
     * @throws RunException if there are no data files, or their rows are in several formats
     */
    public FileRows(SparkSession spark, String path) {
        this(spark, path, Splits.ALL);
    }

    /** As {@link #FileRows(SparkSession, String)}, for some splits. */
    public FileRows(SparkSession spark, String path, Splits splits) {
        Storage storage = HadoopSettings.storage(spark);
        this.spark = spark;
        this.path = path;
        this.origins = new DataOrigins(spark, storage);
        this.format = new FileSchemaInference(storage, path).format();
        this.files = splits == Splits.ALL ? origins.allSplits(path, format) : origins.forEvaluation(path, format);
        files.warnings().forEach(InferenceHints::print);
        if (files instanceof DataOrigin.Files) {
            UnreadFiles.requireOneFormat(storage, path, format);
        }
    }

    /** Whether the files declare the types of their columns, so that {@link #table} can read them. */
    public boolean isTable() {
        return format == DataFormat.PARQUET || format == DataFormat.ORC || files instanceof DataOrigin.Rows;
    }

    /** Returns the rows of Parquet or ORC files, or of a table folder. */
    public Dataset<Row> table() {
        if (!(files instanceof DataOrigin.Files plain)) {
            return ((DataOrigin.Rows) files).rows();
        }
        return format == DataFormat.ORC
                ? OrcRows.open(spark, path, plain.found()).all()
                : ParquetRows.open(spark, path, plain.found()).all();
    }

    /**
     * Returns one column with each row as a JSON object. Computing it fails for a row that cannot be read.
     *
     * @param input the prompt column; empty to infer it
     */
    public Dataset<Row> json(String input) {
        Map<String, String> columns = input.isEmpty() ? detected() : Map.of(RowTask.PROMPT, input);
        Source source = Source.open(spark, task(columns), files, Source.Selection.ALL);
        SerializableStorage hadoop = new SerializableStorage(HadoopSettings.of(spark));
        return source.rows()
                .mapPartitions(new Decoding(source.decoder(), hadoop), Encoders.STRING())
                .toDF();
    }

    /** The roles only help to read a CSV file's header. A model may know a prompt column that no rule recognizes. */
    private Map<String, String> detected() {
        try {
            return origins.columns(path, format, ReadingModel.OF_TEXT);
        } catch (RunException e) {
            if (e.kind() != FailureKind.INPUT) {
                throw e;
            }
            return Map.of(RowTask.PROMPT, ImageColumns.NO_PROMPT);
        }
    }

    /**
     * Returns the rows of any format as a table. In files without types, a list or an object stays JSON text, since a
     * Spark type would give all rows the same keys and sort them. So does a fraction, until
     * {@link JsonColumns#restored}.
     */
    public Dataset<Row> all() {
        if (isTable()) {
            return withNotes(table());
        }
        Dataset<String> lines = json("").as(Encoders.STRING());
        StructField[] fields = Stream.of(spark.read().json(lines).schema().fields())
                .map(FileRows::unchanged)
                .toArray(StructField[]::new);
        List<String> texts = Stream.of(fields)
                .filter(field -> field.dataType() instanceof StringType)
                .map(StructField::name)
                .toList();
        MapFunction<String, String> quoting = line -> quoted(line, texts);
        return withNotes(spark.read().schema(new StructType(fields)).json(lines.map(quoting, Encoders.STRING())));
    }

    private static StructField unchanged(StructField field) {
        if (field.dataType() instanceof DoubleType) {
            return JsonColumns.withDigits(field);
        }
        return field.dataType() instanceof StructType || field.dataType() instanceof ArrayType
                ? JsonColumns.ofText(field.name())
                : field;
    }

    /** Spark would write the text of a fraction anew, from a double. */
    private static String quoted(String line, List<String> columns) throws JsonProcessingException {
        ObjectNode row = (ObjectNode) LineDecoder.JSON.readTree(line);
        columns.stream().filter(row::hasNonNull).forEach(name -> row.put(name, RowValues.shown(row.get(name))));
        return row.toString();
    }

    /** Notes in the metadata of these files' rows what training takes from the files: class names and the folder. */
    public Dataset<Row> withNotes(Dataset<Row> rows) {
        return withImageFolder(ClassLabels.of(
                        HadoopSettings.storage(spark), task(Map.of(RowTask.PROMPT, ImageColumns.NO_PROMPT)), files)
                .notedIn(rows));
    }

    /**
     * Lets the images in these files' rows have paths relative to their folder, as in training. Any column can carry
     * that folder, and types do not show which holds conversations with images.
     */
    private Dataset<Row> withImageFolder(Dataset<Row> rows) {
        List<String> names = List.of(rows.columns());
        return TableSchemaInference.promptImageColumn(rows.schema())
                .or(() -> names.stream()
                        .filter(name -> name.matches("[^.`*]+")
                                && names.stream().filter(name::equalsIgnoreCase).count() == 1)
                        .findFirst())
                .map(column -> rows.withMetadata(
                        column,
                        new MediaReferences(HadoopSettings.storage(spark), path)
                                .notedIn(rows.schema().apply(column).metadata(), files.files())))
                .orElse(rows);
    }

    private org.waggle.executor.prompt.task.Dataset task(Map<String, String> columns) {
        return org.waggle.executor.prompt.task.Dataset.whole(
                path, format, columns, BadRowAction.REFUSE, BadRowAction.REFUSE);
    }

    private record Decoding(RowDecoder decoder, SerializableStorage hadoop)
            implements MapPartitionsFunction<Row, String> {
        @Override
        public Iterator<String> call(Iterator<Row> rows) {
            RowLocation location = new RowLocation(hadoop.open());
            Iterable<Row> all = () -> rows;
            return StreamSupport.stream(all.spliterator(), false)
                    .peek(location::next)
                    .filter(Predicate.not(decoder::isBlank))
                    .map(row -> decoded(row, location))
                    .iterator();
        }

        private String decoded(Row row, RowLocation location) {
            try {
                return decoder.decode(row).toString();
            } catch (BadRow e) {
                throw RunException.input("Invalid row: %s: %s", location.of(row), e.reason());
            }
        }
    }
}
