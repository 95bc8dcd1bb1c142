package org.waggle.driver.dataset.lake;

import static org.apache.spark.sql.functions.col;
import static org.apache.spark.sql.functions.lit;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.Path;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;
import org.waggle.driver.dataset.reader.RowColumns;

/** Derives conditions from partition folders such as {@code day=3}, so that a connector opens no other partition. */
final class PartitionFilter {
    private static final Set<DataType> TYPES = Set.of(
            DataTypes.StringType, DataTypes.DateType, DataTypes.IntegerType, DataTypes.LongType, DataTypes.ShortType);

    /** The values that both formats write as they are. Each has its own escapes, and its own name for null. */
    private static final String LITERAL = "(?!null$|__HIVE_DEFAULT_PARTITION__$)[\\w.-]+";

    private PartitionFilter() {}

    /** Returns a condition that all rows of the files meet. Other rows may meet it too. */
    static Column of(StructType schema, Path root, List<FileStatus> files) {
        Set<Path> folders =
                files.stream().map(file -> file.getPath().getParent()).collect(Collectors.toSet());
        return Stream.of(schema.fields())
                .filter(field -> TYPES.contains(field.dataType()))
                .map(field -> of(field, root, folders))
                .reduce(lit(true), Column::and);
    }

    private static Column of(StructField field, Path root, Set<Path> folders) {
        Set<String> values = folders.stream()
                .map(folder -> value(field.name(), folder, root))
                .collect(Collectors.toSet());
        return values.stream().allMatch(value -> value.matches(LITERAL))
                ? col(RowColumns.quoted(field.name()))
                        .isInCollection(values.stream()
                                .map(value -> lit(value).cast(field.dataType()))
                                .toList())
                : lit(true);
    }

    private static String value(String column, Path folder, Path root) {
        return partitions(folder, root)
                .filter(name -> name.startsWith(column + "="))
                .map(name -> name.substring(column.length() + 1))
                .findFirst()
                .orElse("");
    }

    /** Returns the columns of the partition folders that a path names literally, and not by a pattern. */
    static String[] spelledOut(Path named, Path root, List<FileStatus> files) {
        Set<String> folders = files.stream()
                .flatMap(file -> partitions(file.getPath().getParent(), root))
                .collect(Collectors.toSet());
        return partitions(named, root)
                .filter(folders::contains)
                .map(name -> name.substring(0, name.indexOf('=')))
                .toArray(String[]::new);
    }

    private static Stream<String> partitions(Path folder, Path root) {
        return TableFolders.ancestry(folder)
                .takeWhile(path -> path.depth() > root.depth())
                .map(Path::getName)
                .filter(name -> name.contains("="));
    }
}
