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
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.Storage;
import org.waggle.driver.dataset.schema.SizeLimit;
import org.waggle.driver.spark.HadoopSettings;

/** Reads from Parquet metadata what Spark does not report. */
public record ParquetFiles(SparkSession spark, List<FileStatus> files) {
    /**
     * The bytes of heap needed per byte of a Parquet page. Spark holds a page compressed, uncompressed, and in a column
     * vector that grows by doubling.
     */
    private static final int HEAP_PER_PAGE = 6;

    /**
     * Returns the schema with the fields of Parquet type JSON marked, because Spark reads them as plain strings.
     * {@code datasets} uses that type for its Json features.
     */
    public StructType withJsonMarked(StructType schema) {
        MessageType stored = footer(files.get(0).getPath()).getFileMetaData().getSchema();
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
        return files.parallelStream()
                .collect(Collectors.groupingBy(
                        file -> NanosecondColumns.of(
                                footer(file.getPath()).getFileMetaData().getSchema()),
                        LinkedHashMap::new,
                        Collectors.toList()));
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
        long limit = pageLimit();
        Optional<String> error = files.parallelStream()
                .flatMap(file -> findError(file.getPath(), names, limit).stream())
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
        long limit = pageLimit();
        Map<String, Type> types = new ConcurrentHashMap<>();
        Set<String> names = ConcurrentHashMap.newKeySet();
        files.parallelStream().forEach(file -> {
            ParquetMetadata footer = footer(file.getPath());
            footer.getFileMetaData().getSchema().getFields().stream()
                    .filter(type -> !type.equals(types.computeIfAbsent(type.getName(), name -> type)))
                    .forEach(type -> names.add(type.getName()));
            footer.getBlocks().stream()
                    .flatMap(block -> block.getColumns().stream())
                    .filter(chunk ->
                            chunk.getTotalUncompressedSize() > limit && largestPage(file.getPath(), chunk) > limit)
                    .forEach(chunk -> names.add(chunk.getPath().toArray()[0]));
        });
        return names;
    }

    private long pageLimit() {
        long heap = spark.sparkContext().isLocal()
                ? Runtime.getRuntime().maxMemory()
                : spark.sparkContext().getConf().getSizeAsMb("spark.executor.memory", "1g") << 20;
        return heap / HEAP_PER_PAGE;
    }

    private Optional<String> findError(Path file, Set<String> names, long limit) {
        return footer(file).getBlocks().stream()
                .flatMap(block -> block.getColumns().stream())
                .filter(chunk -> names.contains(chunk.getPath().toArray()[0]))
                .filter(chunk -> chunk.getTotalUncompressedSize() > limit && largestPage(file, chunk) > limit)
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
        try (FSDataInputStream in = storage().fileSystem(file).open(file)) {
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

    private ParquetMetadata footer(Path file) {
        try (ParquetFileReader reader = new ParquetSchema(storage(), file).open()) {
            return reader.getFooter();
        } catch (IOException e) {
            throw ReadFailure.unreadable(file, e);
        }
    }

    private Storage storage() {
        return new Storage(HadoopSettings.of(spark));
    }
}
