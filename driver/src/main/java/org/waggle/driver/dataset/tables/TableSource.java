package org.waggle.driver.dataset.tables;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.Path;
import org.apache.spark.sql.DataFrameReader;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.LiteralPaths;
import org.waggle.common.storage.MissingPath;
import org.waggle.common.storage.Storage;
import org.waggle.common.warning.Warning;
import org.waggle.driver.dataset.lake.ConnectedTable;
import org.waggle.driver.dataset.lake.TableFolders;
import org.waggle.driver.dataset.reader.TableText;
import org.waggle.driver.spark.files.DriverFiles;

/** A table as a recipe names it: a path if it has a slash or a data file's extension, and otherwise a catalog name. */
record TableSource(String text) {
    private static final Pattern EXTENSION = Pattern.compile("(?i)\\.(parquet|orc|csv|tsv|jsonl?)(\\.(gz|bz2))?$");
    private static final Pattern NAME_PART = Pattern.compile("`((?:[^`]|``)+)`|([^.`]+)");

    boolean isPath() {
        return text.contains("/") || EXTENSION.matcher(text).find();
    }

    /** Returns the parts of the table's qualified SQL name. */
    List<String> name() {
        if (isPath()) {
            return List.of(EXTENSION.matcher(new Path(text).getName()).replaceFirst(""));
        }
        return NAME_PART
                .matcher(text)
                .results()
                .map(part ->
                        part.group(1) == null ? part.group(2) : part.group(1).replace("``", "`"))
                .toList();
    }

    Dataset<Row> rows(SparkSession spark, Storage storage, Consumer<Warning> warnings) {
        if (!isPath()) {
            return spark.table(text);
        }
        Path path = storage.qualified(text);
        if (!storage.exists(path)) {
            throw RunException.input("Cannot read table %s: %s", text, MissingPath.reason(text, path));
        }
        FileStatus named = Storage.reading(path, () -> storage.fileSystem(path).getFileStatus(path));
        List<FileStatus> found = dataFiles(storage, named).toList();
        List<Path> files = found.stream().map(FileStatus::getPath).toList();
        if (named.isFile()) {
            return plainRows(spark, storage, path, files);
        }
        TableFolders tables = TableFolders.enclosing(storage, path);
        Optional<ConnectedTable> table = tables.connected(spark, path, found, List.of());
        if (table.isPresent()) {
            table.get().warnings().forEach(warnings);
            return table.get().rows();
        }
        tables.refuseRoot("table " + text, TableSource::otherwise);
        new TableFolders(storage, files.stream().limit(1).toList(), List.of())
                .asPlainFiles("table " + text, found, TableSource::otherwise)
                .forEach(warnings);
        return plainRows(spark, storage, path, files);
    }

    private static String otherwise(String folder, String format) {
        return "use its name in a catalog";
    }

    private Dataset<Row> plainRows(SparkSession spark, Storage storage, Path path, List<Path> files) {
        DataFrameReader reader = spark.read().option("mode", "FAILFAST");
        Path first = files.stream()
                .findFirst()
                .orElseThrow(() -> RunException.input(
                        "Cannot read table %s: unknown format (must be .parquet, .orc, .csv, .tsv or .jsonl files, or"
                                + " one SQLite file; a folder of SQLite files belongs under databases)",
                        text));
        String format = format(first).orElseThrow();
        String readable = LiteralPaths.glob(DriverFiles.of(spark).readable(path));
        TableText texts = new TableText(
                storage,
                files.stream()
                        .filter(file -> format(file).equals(format(first)))
                        .toList());
        return switch (format) {
            case "csv", "tsv" ->
                new CsvTable(spark, readable, texts.csvOptions(format.equals("csv") ? "," : "\t")).rows();
            case "jsonl", "json" -> {
                texts.checkJsonLines();
                yield reader.json(readable);
            }
            case "parquet" -> new ParquetTable(storage, readable, files).rows(spark);
            default -> reader.format(format).load(readable);
        };
    }

    private static Optional<String> format(Path file) {
        Matcher extension = EXTENSION.matcher(file.getName());
        return extension.find() ? Optional.of(extension.group(1).toLowerCase(Locale.ROOT)) : Optional.empty();
    }

    /** Returns the path itself if it is a data file or, for a folder, the data files below it in name order. */
    private static Stream<FileStatus> dataFiles(Storage storage, FileStatus path) {
        if (path.isFile()) {
            return format(path.getPath()).map(any -> path).stream();
        }
        return storage.list(path.getPath()).stream()
                .filter(child -> !child.getPath().getName().matches("[._].*"))
                .flatMap(child -> dataFiles(storage, child));
    }
}
