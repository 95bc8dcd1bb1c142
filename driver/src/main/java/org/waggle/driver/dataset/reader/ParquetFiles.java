package org.waggle.driver.dataset.reader;

import java.io.IOException;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.hadoop.fs.FSDataInputStream;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.Path;
import org.apache.parquet.format.PageHeader;
import org.apache.parquet.format.Util;
import org.apache.parquet.hadoop.ParquetFileReader;
import org.apache.parquet.hadoop.metadata.ColumnChunkMetaData;
import org.apache.parquet.hadoop.metadata.ParquetMetadata;
import org.apache.parquet.schema.LogicalTypeAnnotation;
import org.apache.parquet.schema.MessageType;
import org.apache.parquet.schema.Type;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.execution.datasources.parquet.ParquetToSparkSchemaConverter;
import org.apache.spark.sql.internal.SQLConf;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.Storage;
import org.waggle.common.storage.TextFiles;
import org.waggle.driver.dataset.schema.SizeLimit;
import org.waggle.driver.spark.HadoopSettings;
import org.waggle.driver.spark.files.ParquetReaders;

/** Reads from Parquet metadata what Spark does not report. */
public final class ParquetFiles {
    /**
     * The bytes of heap needed per byte of a Parquet page. Spark holds a page compressed, uncompressed, and in a column
     * vector that grows by doubling.
     */
    private static final int HEAP_PER_PAGE = 6;

    private final Storage storage;
    private final long pageLimit;
    private final List<Footer> footers;

    /**
     * What is kept of a footer. Whole footers of many files would fill the heap.
     *
     * @param large the column chunks that are large enough to have a page above the limit
     */
    private record Footer(FileStatus file, MessageType schema, List<ColumnChunkMetaData> large) {}

    /**
     * Reads each file's footer.
     *
     * @throws RunException if one is unreadable
     */
    public ParquetFiles(SparkSession spark, List<FileStatus> files) {
        storage = HadoopSettings.storage(spark);
        pageLimit = pageLimit(spark);
        Map<MessageType, MessageType> schemas = new ConcurrentHashMap<>();
        footers = files.parallelStream().map(file -> footer(file, schemas)).toList();
    }

    /**
     * Opens a file, which the caller must close.
     *
     * @throws IOException if it is truncated or not Parquet
     */
    static ParquetFileReader open(Storage storage, Path file) throws IOException {
        try {
            return ParquetReaders.open(storage, file);
        } catch (RuntimeException e) {
            // Parquet reports a wrong magic number as a plain RuntimeException.
            FileFormatCheck.refusePlaceholder(file, TextFiles.unchecked(storage.read(file, DataText.HEAD)));
            throw new IOException("it is not a Parquet file, or it is truncated", e);
        }
    }

    /** Returns a file's footer, or throws a {@link RunException} with the cause. */
    public static ParquetMetadata metadata(Storage storage, Path file) {
        try (ParquetFileReader reader = open(storage, file)) {
            return reader.getFooter();
        } catch (IOException e) {
            throw ReadFailure.unreadable(file, e);
        }
    }

    /** Returns a file's columns as Spark reads them, without starting Spark. Throws as {@link #metadata} does. */
    public static StructType types(Storage storage, Path file) {
        MessageType stored = metadata(storage, file).getFileMetaData().getSchema();
        SQLConf settings = new SQLConf();
        settings.setConfString(NanosecondColumns.AS_INTEGERS, "true");
        try {
            return withJsonMarked(new ParquetToSparkSchemaConverter(settings).convert(stored), stored);
        } catch (Exception e) {
            // Spark refuses a type that it lacks with an undeclared checked exception.
            throw ReadFailure.of(Storage.shown(file), e);
        }
    }

    /**
     * Returns the schema with the fields of Parquet type JSON marked, because Spark reads them as plain strings.
     * {@code datasets} uses that type for its Json features.
     */
    public StructType withJsonMarked(StructType schema) {
        return withJsonMarked(schema, footers.get(0).schema());
    }

    private static StructType withJsonMarked(StructType schema, MessageType stored) {
        return new StructType(Stream.of(schema.fields())
                .map(field -> stored.containsField(field.name())
                        ? JsonColumns.marked(
                                field,
                                paths(stored.getType(field.name()), "", LogicalTypeAnnotation.jsonType())
                                        .toList())
                        : field)
                .toArray(StructField[]::new));
    }

    /** Groups the files, in their order, by where they have nanosecond timestamps. */
    public Map<NanosecondColumns, List<FileStatus>> byNanosecondColumns() {
        return footers.stream()
                .collect(Collectors.groupingBy(
                        footer -> NanosecondColumns.of(footer.schema()),
                        LinkedHashMap::new,
                        Collectors.mapping(Footer::file, Collectors.toList())));
    }

    /** Returns the paths of the values with a logical type, in the form that {@link JsonColumns} describes. */
    static Stream<String> paths(Type type, String path, LogicalTypeAnnotation wanted) {
        if (type.isPrimitive()) {
            return Stream.of(path).filter(any -> wanted.equals(type.getLogicalTypeAnnotation()));
        }
        if (LogicalTypeAnnotation.listType().equals(type.getLogicalTypeAnnotation())) {
            Type item = type.asGroupType().getType(0);
            boolean isWrapped = !item.isPrimitive() && item.asGroupType().getFieldCount() == 1;
            return paths(isWrapped ? item.asGroupType().getType(0) : item, path, wanted);
        }
        return type.asGroupType().getFields().stream()
                .flatMap(field -> paths(field, path + field.getName() + "\n", wanted));
    }

    /**
     * Validates that an executor can load each page of the given columns. Spark loads a page before it can measure a
     * value.
     *
     * @throws RunException if a page is too large for the heap
     */
    public void requireFits(Collection<StructField> columns) {
        Set<String> names = columns.stream().map(StructField::name).collect(Collectors.toSet());
        Optional<String> error = footers.parallelStream()
                .flatMap(footer -> findError(footer, names).stream())
                .findFirst();
        if (error.isPresent()) {
            throw RunException.input("%s", error.get());
        }
    }

    /**
     * Returns the names of the columns that reading could fail on: their types differ between files, or a page is too
     * large.
     */
    public Set<String> unloadable() {
        Map<String, Type> types = new ConcurrentHashMap<>();
        Set<String> names = ConcurrentHashMap.newKeySet();
        footers.parallelStream().forEach(footer -> {
            footer.schema().getFields().stream()
                    .filter(type -> !type.equals(types.computeIfAbsent(type.getName(), name -> type)))
                    .forEach(type -> names.add(type.getName()));
            footer.large().stream()
                    .filter(chunk -> largestPage(footer.file().getPath(), chunk) > pageLimit)
                    .forEach(chunk -> names.add(chunk.getPath().toArray()[0]));
        });
        return names;
    }

    private static long pageLimit(SparkSession spark) {
        long heap = spark.sparkContext().isLocal()
                ? Runtime.getRuntime().maxMemory()
                : spark.sparkContext().getConf().getSizeAsMb("spark.executor.memory", "1g") << 20;
        return heap / HEAP_PER_PAGE;
    }

    private Optional<String> findError(Footer footer, Set<String> names) {
        Path file = footer.file().getPath();
        return footer.large().stream()
                .filter(chunk -> names.contains(chunk.getPath().toArray()[0]))
                .filter(chunk -> largestPage(file, chunk) > pageLimit)
                .findFirst()
                .map(chunk ->
                        ("Cannot read data %s: column '%s' has a page of %,d MB, too large for the heap (remove values"
                                        + " %s, or write smaller row groups, or use more memory)")
                                .formatted(
                                        Storage.shown(file),
                                        chunk.getPath().toArray()[0],
                                        largestPage(file, chunk) / 1_000_000,
                                        SizeLimit.EXCEEDED));
    }

    private long largestPage(Path file, ColumnChunkMetaData chunk) {
        try (FSDataInputStream in = storage.fileSystem(file).open(file)) {
            long largest = 0;
            long position = chunk.getStartingPos();
            while (position < chunk.getStartingPos() + chunk.getTotalSize()) {
                in.seek(position);
                PageHeader page = Util.readPageHeader(in);
                largest = Math.max(largest, page.getUncompressed_page_size());
                position = in.getPos() + Math.max(0, page.getCompressed_page_size());
            }
            return largest;
        } catch (IOException e) {
            throw ReadFailure.unreadable(file, e);
        }
    }

    private Footer footer(FileStatus file, Map<MessageType, MessageType> schemas) {
        ParquetMetadata footer = metadata(storage, file.getPath());
        List<ColumnChunkMetaData> large = footer.getBlocks().stream()
                .flatMap(block -> block.getColumns().stream())
                .filter(chunk -> chunk.getTotalUncompressedSize() > pageLimit)
                .toList();
        return new Footer(file, schemas.computeIfAbsent(footer.getFileMetaData().getSchema(), schema -> schema), large);
    }
}
