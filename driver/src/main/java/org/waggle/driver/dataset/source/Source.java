package org.waggle.driver.dataset.source;

import static org.apache.spark.sql.functions.col;
import static org.apache.spark.sql.functions.lit;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.hadoop.fs.FileStatus;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.Encoders;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.types.ArrayType;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.SerializableStorage;
import org.waggle.driver.dataset.imagefolder.ImageColumns;
import org.waggle.driver.dataset.reader.ColumnDecoder;
import org.waggle.driver.dataset.reader.ColumnPreview;
import org.waggle.driver.dataset.reader.ColumnText;
import org.waggle.driver.dataset.reader.FilePart;
import org.waggle.driver.dataset.reader.FileRecords;
import org.waggle.driver.dataset.reader.LineDecoder;
import org.waggle.driver.dataset.reader.RowColumns;
import org.waggle.driver.dataset.reader.RowDecoder;
import org.waggle.driver.dataset.reader.TypedRow;
import org.waggle.driver.dataset.schema.BadRow;
import org.waggle.driver.dataset.schema.ColumnPath;
import org.waggle.driver.dataset.schema.ColumnTemplate;
import org.waggle.driver.dataset.unread.UnreadColumns;
import org.waggle.driver.spark.HadoopSettings;
import org.waggle.driver.spark.files.DriverFiles;
import org.waggle.driver.spark.files.SharedPaths;
import org.waggle.executor.prompt.task.DataFormat;
import org.waggle.executor.prompt.task.Dataset;
import org.waggle.executor.prompt.task.Preprocessing;
import org.waggle.executor.prompt.task.RowTask;
import org.waggle.executor.prompt.task.Table;

/**
 * A dataset's raw rows as Spark reads them, with their decoder.
 *
 * @param rows the rows, with {@link RowColumns#FILE} and {@link RowColumns#ROW}; lines of text are in
 *     {@link RowColumns#LINE}
 * @param types all columns of Parquet files or a table, decoded or not; none for other files
 */
public record Source(org.apache.spark.sql.Dataset<Row> rows, RowDecoder decoder, StructType types) {
    /** Which columns of Parquet files and tables are decoded. */
    public enum Selection {
        /** Only the columns that have a role, such as prompt or answer. */
        WITH_ROLE,
        /** As {@link #WITH_ROLE}, plus a {@link ColumnPreview} of the others that may be reported as not read. */
        WITH_PREVIEW,

        /** All columns. */
        ALL,
        /** All columns, plus their exact values and types for {@link RowDecoder#typed}. */
        ALL_TYPED,
        /** All columns, even if some that have a role are missing, as the labels of a test split may be. */
        PRESENT;

        private boolean decodesAll() {
            return this == ALL || this == ALL_TYPED || this == PRESENT;
        }
    }

    /** Opens the rows lazily, reading only metadata such as column names. */
    public static Source open(SparkSession spark, RowTask settings, DataOrigin origin, Selection selection) {
        Source all = origin instanceof DataOrigin.Rows table
                ? columns(
                        table.rows(),
                        table.rows().schema(),
                        settings,
                        selection,
                        previewed(settings, table.rows().schema(), selection),
                        List.of(lit(""), lit(null).cast(DataTypes.LongType)))
                : open(spark, (Dataset) settings, (DataOrigin.Files) origin, selection);
        return all.only(origin.choice());
    }

    /** Returns this source with some of its rows. */
    public Source only(RowChoice choice) {
        return new Source(choice.from(this), decoder, types);
    }

    private static Source open(SparkSession spark, Dataset settings, DataOrigin.Files origin, Selection selection) {
        List<FileStatus> files = origin.found();
        if (settings.format() == DataFormat.IMAGES) {
            // The snapshot stores the paths of images, so the driver cannot serve them.
            SharedPaths shared = new SharedPaths(JavaSparkContext.fromSparkContext(spark.sparkContext()));
            files.stream()
                    .findFirst()
                    .ifPresent(file -> shared.requireReadable(file.getPath(), "data " + settings.path()));
            return new Source(
                    ImageRecords.rows(spark, settings, files), new LineDecoder(settings.format()), new StructType());
        }
        return switch (settings.format()) {
            case PARQUET -> parquet(spark, settings, origin, selection);
            case ORC -> orc(OrcRows.open(spark, settings.path(), files), settings, selection);
            default -> text(spark, settings, files, selection);
        };
    }

    private static Source orc(OrcRows rows, Dataset settings, Selection selection) {
        StructType schema = rows.all().schema();
        return columns(
                rows.located(),
                schema,
                settings,
                selection,
                previewed(settings, schema, selection),
                List.of(col(RowColumns.FILE), lit(null).cast(DataTypes.LongType)));
    }

    private static Source parquet(SparkSession spark, Dataset settings, DataOrigin.Files files, Selection selection) {
        ParquetRows rows = ParquetRows.open(spark, settings.path(), files.found());
        StructType schema = rows.schema();
        rows.footers().requireFits(selection.decodesAll() ? List.of(schema.fields()) : wanted(settings, schema));
        List<StructField> previewed = previewed(settings, schema, selection);
        Set<String> unloadable = previewed.isEmpty() ? Set.of() : rows.footers().unloadable();
        return columns(
                rows.located().where(files.condition()),
                schema,
                settings,
                selection,
                previewed.stream()
                        .filter(field -> !unloadable.contains(field.name()))
                        .toList(),
                List.of(col(RowColumns.FILE), col(RowColumns.ROW)));
    }

    private static Source text(SparkSession spark, Dataset settings, List<FileStatus> files, Selection selection) {
        List<List<FilePart>> tasks = FilePart.partition(
                DriverFiles.of(spark).readable(files),
                spark.sessionState().conf().filesMaxPartitionBytes(),
                spark.sparkContext().defaultParallelism());
        PartitionColumns partitions = PartitionColumns.of(HadoopSettings.storage(spark), settings.path(), files);
        Set<String> stored = selection == Selection.PRESENT ? new TreeSet<>() : required(settings);
        stored.removeAll(partitions.types().keySet());
        FileRecords records =
                new FileRecords(settings.format(), stored, new SerializableStorage(HadoopSettings.of(spark)), tasks);
        return new Source(
                spark.range(0, tasks.size(), 1, Math.max(tasks.size(), 1))
                        .mapPartitions(records, Encoders.row(FileRecords.SCHEMA)),
                partitions.addTo(new LineDecoder(settings.format())),
                new StructType());
    }

    /** Columns that every file must have. A benchmark's file may have answers without the detected solutions. */
    private static Set<String> required(RowTask settings) {
        boolean answersSuffice =
                settings.hasDetectedColumns() && settings.columns().containsKey(RowTask.ANSWER);
        return settings.columns().entrySet().stream()
                .filter(role -> !RowTask.isPromptPart(role.getKey()))
                .filter(role -> !(answersSuffice && role.getKey().equals(RowTask.COMPLETION)))
                .map(Map.Entry::getValue)
                .filter(column -> !column.equals(ImageColumns.NO_PROMPT) && !ColumnTemplate.is(column))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Selects the columns to decode, plus each row's file and row number. */
    private static Source columns(
            org.apache.spark.sql.Dataset<Row> rows,
            StructType schema,
            RowTask settings,
            Selection selection,
            List<StructField> previewed,
            List<Column> location) {
        // The column that orders the rows is decoded for its role, but is not passed on to rewards and environments.
        StructType passedOn = new StructType(Stream.of(schema.fields())
                .filter(field -> !settings.orderColumn().equals(Optional.of(field.name())))
                .toArray(StructField[]::new));
        Encoded encoded = encoded(
                selection == Selection.PRESENT ? Set.of() : wanted(settings, schema),
                passedOn,
                selection,
                field -> isRecordToWrite(field, settings));
        List<Column> columns = new ArrayList<>(encoded.columns());
        ColumnPreview.column(previewed).ifPresent(columns::add);
        columns.addAll(
                List.of(location.get(0).as(RowColumns.FILE), location.get(1).as(RowColumns.ROW)));
        return new Source(
                MediaReferences.withoutPixels(rows, settings).select(columns.toArray(Column[]::new)),
                encoded.decoder(),
                schema);
    }

    /**
     * A table's columns encoded as strings.
     *
     * @param columns the expressions to select, in this order and before any others
     * @param decoder decodes the resulting rows
     */
    public record Encoded(List<Column> columns, RowDecoder decoder) {}

    /** Encodes the wanted columns of a table, or all columns if {@code selection} requests them. */
    public static Encoded encoded(Collection<StructField> wanted, StructType table, Selection selection) {
        return encoded(wanted, table, selection, field -> false);
    }

    /**
     * Whether a model may be taught to write a field's structs, and so needs their null fields too. The arguments of
     * tool calls are null only because all calls share one struct.
     */
    private static boolean isRecordToWrite(StructField field, RowTask settings) {
        Map<String, String> roles = settings.columns();
        return field.name().equalsIgnoreCase(roles.getOrDefault(RowTask.COMPLETION, roles.get(RowTask.ANSWER)))
                && settings.preprocessing() instanceof Preprocessing.Standard
                && !hasStructArguments(field);
    }

    private static boolean hasStructArguments(StructField field) {
        return field.dataType().catalogString().contains("arguments:struct<");
    }

    private static Encoded encoded(
            Collection<StructField> wanted, StructType table, Selection selection, Predicate<StructField> keepsNulls) {
        Set<StructField> fields = new LinkedHashSet<>(wanted);
        if (selection.decodesAll()) {
            fields.addAll(List.of(table.fields()));
        }
        List<Column> columns = new ArrayList<>();
        fields.forEach(field -> columns.add(
                (keepsNulls.test(field) ? ColumnText.withNulls(field) : ColumnText.of(field)).as(field.name())));
        RowDecoder decoder = new ColumnDecoder(
                fields.stream().map(ColumnText::decoded).toList(),
                fields.stream().anyMatch(Source::hasStructArguments));
        if (selection == Selection.ALL_TYPED) {
            columns.add(TypedRow.column(table));
            decoder = TypedRow.of(decoder, table);
        }
        return new Encoded(columns, decoder);
    }

    /**
     * Returns the fields without a role that may be reported. Beside stated roles, these are the possible marks of test
     * rows.
     */
    private static List<StructField> previewed(RowTask settings, StructType schema, Selection selection) {
        boolean isTokenized = settings.columns().containsKey(RowTask.INPUT_IDS);
        Set<StructField> wanted = selection == Selection.WITH_PREVIEW ? wanted(settings, schema) : Set.of();
        return Stream.of(schema.fields())
                .filter(field -> selection == Selection.WITH_PREVIEW && !wanted.contains(field))
                .filter(field -> !settings.hasConfirmedColumns()
                        || (UnreadColumns.areSurveyed(settings) && !(field.dataType() instanceof ArrayType))
                        || (isTokenized && field.name().equals(RowTask.ATTENTION_MASK)))
                .toList();
    }

    /** Returns the top-level fields that contain the columns named in the recipe. */
    private static Set<StructField> wanted(RowTask settings, StructType schema) {
        Set<StructField> wanted = new LinkedHashSet<>();
        for (String name : new TreeSet<>(settings.columns().values())) {
            try {
                for (String path :
                        schema.getFieldIndex(name).isDefined() ? List.of(name) : ColumnTemplate.paths(name)) {
                    wanted.add(column(schema, path));
                }
            } catch (BadRow e) {
                if (required(settings).contains(name) || ColumnTemplate.is(name)) {
                    throw RunException.input("Cannot read %s: %s", Table.described(settings.path()), e.reason());
                }
            }
        }
        Stream.of(schema.fields())
                .filter(field -> settings.heldOut().readsColumn(field.name()))
                .forEach(wanted::add);
        return wanted;
    }

    /** Returns the top-level field for a column path, and validates nested names as far as they are struct fields. */
    private static StructField column(StructType type, String name) throws BadRow {
        List<String> names = List.of(type.fieldNames());
        ColumnPath.Step step = ColumnPath.step(names, name)
                .orElseThrow(() -> new BadRow("it has no column '%s' (it has: %s)", name, ColumnPath.listed(names)));
        StructField column = type.apply(step.column());
        if (!step.rest().isEmpty() && column.dataType() instanceof StructType parts) {
            column(parts, step.rest());
        }
        return column;
    }
}
