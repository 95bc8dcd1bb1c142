package org.waggle.driver.dataset.source;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.function.BooleanSupplier;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.Path;
import org.apache.spark.SparkConf;
import org.apache.spark.sql.types.StructType;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.Storage;
import org.waggle.driver.dataset.format.DatasetFormats;
import org.waggle.driver.dataset.imagefolder.ImageColumns;
import org.waggle.driver.dataset.layout.FirstRows;
import org.waggle.driver.dataset.reader.FileSchemas;
import org.waggle.driver.dataset.reader.LineDecoder;
import org.waggle.driver.dataset.reader.ParquetFiles;
import org.waggle.driver.dataset.reader.ReadFailure;
import org.waggle.driver.dataset.scan.Scans;
import org.waggle.driver.dataset.schema.Schema;
import org.waggle.executor.prompt.task.DataFormat;
import org.waggle.executor.prompt.task.RowTask;

/**
 * Infers the file type and the column roles of a dataset. Spark is needed only to scan large files, and for the values
 * of Parquet files.
 *
 * @param path the task's path
 * @param scans empty to read all files in this process
 * @param settings for a local session, if Parquet files need one and there are no scans
 */
public record FileSchemaInference(
        Storage storage, String path, ReadingModel model, Optional<Scans> scans, SparkConf settings) {
    /** Creates an instance for a language model's data, which reads in this process. */
    public FileSchemaInference(Storage storage, String path) {
        this(storage, path, ReadingModel.OF_TEXT, Optional.empty(), new SparkConf());
    }

    /** The driver holds a whole row group to read its first rows. */
    private static final long MAX_DRIVER_BYTES = 16L << 20;

    /**
     * Returns the file type.
     *
     * @throws RunException if there are no files, or their names have no known ending
     */
    public DataFormat format() {
        return FileTypes.of(storage, path, model.generatesImages());
    }

    /** Returns whether a connector may read the data, so that only {@link DataOrigins#columns} knows the columns. */
    public boolean needsSpark(DataFormat format) {
        return new DataFiles(storage, format).tables(path).hasConnector();
    }

    /**
     * Returns the number of training rows, if the format provides it without reading them, and no column may hold some
     * out.
     */
    public OptionalLong rows(DataFormat format) {
        return format == DataFormat.IMAGES
                        && !new DataFiles(storage, format).images(path).mayMarkSplits()
                ? OptionalLong.of(new DataFiles(storage, format)
                        .of(path).stream()
                                .filter(file -> format.fits(file.getPath().getName()))
                                .count())
                : OptionalLong.empty();
    }

    /**
     * Returns the column of each role. Reads every row of the training files; of Parquet only the footers, the first
     * texts and the columns whose values decide a role.
     *
     * @throws RunException if the columns match no dataset format
     */
    public SortedMap<String, String> columns(DataFormat format) {
        List<FileStatus> files = new DataFiles(storage, format).of(path);
        if (format == DataFormat.IMAGES) {
            SortedMap<String, String> roles =
                    new DataFiles(storage, format).images(path).roles(path);
            Optional.of(model.named().input())
                    .filter(input -> !input.isEmpty())
                    .ifPresent(input -> roles.put(RowTask.PROMPT, input));
            return roles;
        }
        // Refuses a table now, since its files would give a misleading error. Its warnings come with its rows.
        FolderTables.of(new DataFiles(storage, format), path).asPlainFiles();
        if (format == DataFormat.ORC) {
            return Scans.detectingColumns(
                    scans,
                    settings,
                    path,
                    spark -> TableSchemaInference.columns(
                            OrcRows.open(spark, path, files).all(), path, model));
        }
        ColumnDetection detection = detection(format, files);
        BooleanSupplier hasImages = () ->
                model.generatesImages().getAsBoolean() && !isOnlyPrompts(format, files.get(0), detection.schema());
        SortedMap<String, String> roles =
                detection.roles(path, new ReadingModel(hasImages, model.trainedColumns(), model.named()));
        if (ImageColumns.NO_PROMPT.equals(roles.get(RowTask.PROMPT))) {
            ClassLabels.read(storage, format, files.get(0).getPath())
                    .promptColumn()
                    .ifPresent(column -> roles.put(RowTask.PROMPT, column));
        }
        return roles;
    }

    /**
     * Returns whether a file has prompts, and its first rows name only images that do not exist. Prompt datasets often
     * keep the names of images that they do not include.
     */
    private boolean isOnlyPrompts(DataFormat format, FileStatus file, Schema schema) {
        return DatasetFormats.inferred(schema).containsKey(RowTask.PROMPT)
                && missingImage(new FirstRows(storage, format, file), schema).isPresent();
    }

    /**
     * Rejects data that {@link #columns} treats as prompt-only because the images are missing. Call it for a phase that
     * needs the images.
     *
     * @throws RunException if the first rows name images, and none of them exists
     */
    public void requireImages(DataFormat format) {
        FirstRows rows = new FirstRows(
                storage, format, new DataFiles(storage, format).of(path).get(0));
        Optional<String> missing = missingImage(rows, rows.schema());
        if (missing.isPresent()) {
            throw RunException.input(
                    "Cannot train on data %s: the images that its first rows name do not exist, such as %s (correct the"
                            + " paths, or unpack the images if they are in an archive)",
                    path, Storage.shown(new Path(missing.get())));
        }
    }

    private Optional<String> missingImage(FirstRows rows, Schema schema) {
        return new ImageColumns(schema)
                .image()
                .flatMap(column -> new MediaReferences(storage, path)
                        .firstIfAllMissing(
                                rows.imagePaths(column),
                                rows.file().getPath().toUri().toString()));
    }

    private ColumnDetection detection(DataFormat format, List<FileStatus> files) {
        ColumnDetection detection = format == DataFormat.PARQUET
                ? asTable(files)
                : new ColumnDetection(scanned(format, files), names -> {});
        Schema schema = detection.schema();
        if (schema.names().isEmpty()) {
            throw RunException.input(
                    "Cannot infer the columns of data %s: %s",
                    path,
                    format == DataFormat.CSV
                            ? "no record follows a header line (delete any lines above the header)"
                            : "it has no row with named columns");
        }
        PartitionColumns partitions = PartitionColumns.of(storage, path, files);
        List<String> own = schema.names();
        files.forEach(
                file -> schema.add(partitions.values(file.getPath().toUri()).remove(own)));
        return detection;
    }

    private Schema scanned(DataFormat format, List<FileStatus> files) {
        return format == DataFormat.TEXT
                ? new Schema().add(JsonNodeFactory.instance.objectNode().put(LineDecoder.TEXT, LineDecoder.TEXT))
                : new FileSchemas(storage, path, format, files, scans).all();
    }

    private ColumnDetection asTable(List<FileStatus> found) {
        List<FileStatus> files =
                found.stream().filter(file -> file.getLen() > 0).toList();
        List<StructType> types = files.parallelStream()
                .map(file -> ParquetFiles.types(storage, file.getPath()))
                .distinct()
                .toList();
        return TableSchemaInference.detection(
                types,
                reader -> Scans.detectingColumns(
                        scans,
                        settings,
                        path,
                        spark -> ReadFailure.translating(path, () -> {
                            reader.accept(ParquetRows.open(spark, path, files).located());
                            return files;
                        })),
                files.stream()
                        .findFirst()
                        .filter(file -> file.getLen() <= MAX_DRIVER_BYTES)
                        .map(file -> new FirstRows(storage, DataFormat.PARQUET, file)));
    }
}
