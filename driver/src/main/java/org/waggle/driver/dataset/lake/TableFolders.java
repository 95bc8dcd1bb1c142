package org.waggle.driver.dataset.lake;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.Path;
import org.apache.spark.sql.SparkSession;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.Storage;
import org.waggle.common.warning.Warning;
import org.waggle.common.warning.WarningKind;

/** The tables that contain, or lie within, the folders that a user has named. */
public final class TableFolders {
    private final Storage storage;
    private final List<Path> folders;
    private final Map<Path, TableFolder> tables = new LinkedHashMap<>();

    /**
     * Finds the tables that contain any of the folders, and those whose logs are among the files.
     *
     * @param below files within the folders, hidden ones included
     */
    public TableFolders(Storage storage, List<Path> folders, List<FileStatus> below) {
        this.storage = storage;
        this.folders = List.copyOf(folders);
        List<FileStatus> files = Stream.concat(listed(storage, logsAbove(folders)), below.stream())
                .distinct()
                .toList();
        // In the order of the formats, so that a Delta table that also has Iceberg's metadata is read as Delta.
        for (TableFormat format : TableFormat.values()) {
            files.stream()
                    .filter(file -> format.isLog(file.getPath()))
                    .collect(Collectors.groupingBy(
                            file -> file.getPath().getParent().getParent()))
                    .forEach((root, log) -> tables.putIfAbsent(root, new TableFolder(format, root, log)));
        }
    }

    /** Finds the table that a folder is or belongs to, without listing all its files. */
    public static TableFolders enclosing(Storage storage, Path folder) {
        Stream<Path> own = Stream.of(TableFormat.values()).map(format -> format.logIn(folder));
        return new TableFolders(storage, List.of(folder), listed(storage, own).toList());
    }

    /**
     * Returns a warning for each table that some of these files belong to. Naming its files is the way to read them
     * whatever the log says, so none is refused.
     */
    public static List<Warning> ofNamedFiles(Storage storage, List<FileStatus> files) {
        List<Path> parents = paths(files).map(Path::getParent).distinct().toList();
        Stream<Path> own = parents.stream()
                .filter(folder -> !folder.getName().contains("="))
                .flatMap(folder -> Stream.of(TableFormat.values()).map(format -> format.logIn(folder)));
        return new TableFolders(storage, parents, listed(storage, own).toList())
                .tables.values().stream()
                        .map(table -> WarningKind.TABLE_READ_AS_FILES.of(
                                ("%s, but its files are named, which may hold deleted, replaced and uncommitted rows"
                                                + " (give the table's folder or name instead)")
                                        .formatted(table.described())))
                        .toList();
    }

    private static Stream<Path> logsAbove(List<Path> folders) {
        return folders.stream()
                .flatMap(TableFolders::ancestry)
                .filter(path -> !path.isRoot())
                .flatMap(path -> Stream.of(TableFormat.values()).flatMap(format -> format.logBeside(path).stream()))
                .distinct();
    }

    private static Stream<FileStatus> listed(Storage storage, Stream<Path> logs) {
        return logs.flatMap(log -> {
            try {
                return storage.list(log).stream();
            } catch (RunException e) {
                // Credentials often cover only the dataset's own prefix.
                return Stream.empty();
            }
        });
    }

    /** Returns a path and the folders above it, the innermost first. */
    static Stream<Path> ancestry(Path path) {
        return Stream.iterate(path, Objects::nonNull, Path::getParent);
    }

    /** Returns whether there is no table. */
    public boolean isEmpty() {
        return tables.isEmpty();
    }

    /** Returns whether the jar of a table's connector is loaded. */
    public boolean hasConnector() {
        return tables.values().stream()
                .map(TableFolder::format)
                .distinct()
                .anyMatch(format -> format.connector().isPresent()
                        && Connector.source(format).isPresent());
    }

    /**
     * Opens the table that has all the chosen files, if the session has its connector.
     *
     * @param named the path as the user gave it
     * @param chosen the files to read; empty if the folders have none, as with a shallow clone
     * @param others the folders' other data files, such as those of another split
     */
    public Optional<ConnectedTable> connected(
            SparkSession spark, Path named, List<FileStatus> chosen, List<FileStatus> others) {
        Stream<Path> paths = chosen.isEmpty() ? folders.stream() : paths(chosen);
        List<Optional<Path>> roots = paths.map(this::rootOf).distinct().toList();
        if (roots.size() != 1) {
            return Optional.empty();
        }
        boolean isSplit = paths(others).map(this::rootOf).anyMatch(roots::contains);
        return roots.get(0)
                .map(tables::get)
                .flatMap(table -> table.connector(spark)
                        .map(connector -> new ConnectedTable(
                                spark,
                                table,
                                connector,
                                chosen,
                                !isSplit && folders.stream().anyMatch(table::isWithin),
                                named)));
    }

    private static Stream<Path> paths(List<FileStatus> files) {
        return files.stream().map(FileStatus::getPath);
    }

    private Optional<Path> rootOf(Path path) {
        return ancestry(path).filter(tables::containsKey).findFirst();
    }

    /**
     * Returns a warning for each table whose files are about to be read without its connector.
     *
     * @param subject what is read, such as {@code data sales/}
     * @param otherwise returns another way to read a table that is refused, given its folder and format
     * @throws RunException if a file may hold removed rows, or is a part of the log
     */
    public List<Warning> asPlainFiles(String subject, List<FileStatus> files, BinaryOperator<String> otherwise) {
        Map<Path, List<Path>> byRoot = new LinkedHashMap<>();
        paths(files)
                .forEach(file -> rootOf(file)
                        .ifPresent(root -> byRoot.computeIfAbsent(root, any -> new ArrayList<>())
                                .add(file)));
        List<Warning> warnings = new ArrayList<>();
        byRoot.forEach((root, own) -> {
            TableFolder table = Objects.requireNonNull(tables.get(root));
            if (own.stream().anyMatch(table.mayHoldRemovedRows(storage))) {
                throw refusal(subject, table, "whose files may hold deleted and replaced rows", otherwise);
            }
            if (own.stream().anyMatch(table.format()::isLog)) {
                throw refusal(subject, table, "whose metadata would be read as rows", otherwise);
            }
            warnings.add(WarningKind.TABLE_READ_AS_FILES.of(
                    ("%s, but is read as plain files, which may hold uncommitted or rolled-back rows, and dropped or"
                                    + " renamed columns (%s)")
                            .formatted(table.described(), table.advice().orElseThrow())));
        });
        return warnings;
    }

    /** Refuses a table's own folder, for a reader that takes only its partitions as plain files. */
    public void refuseRoot(String subject, BinaryOperator<String> otherwise) {
        folders.stream().map(tables::get).filter(Objects::nonNull).forEach(table -> {
            throw refusal(subject, table, "which needs its own reader", otherwise);
        });
    }

    private static RunException refusal(
            String subject, TableFolder table, String why, BinaryOperator<String> otherwise) {
        String other =
                otherwise.apply(Storage.shown(table.root()), table.format().sparkName());
        return RunException.input(
                "Cannot read %s: %s, %s (%s)",
                subject,
                table.described(),
                why,
                table.advice().map(advice -> advice + " and retry; or " + other).orElse(other));
    }
}
