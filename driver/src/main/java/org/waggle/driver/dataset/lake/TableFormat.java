package org.waggle.driver.dataset.lake;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.hadoop.fs.Path;
import org.waggle.driver.dataset.reader.LogEntry;

/** A table format, whose log decides which rows and columns of its files are in the table. */
enum TableFormat {
    DELTA("_delta_log", ".*", ".+=.*") {
        @Override
        Predicate<Path> mayHoldRemovedRows(List<Path> log, Function<Path, String> text) {
            // Without the first commit, the history has expired.
            if (log.stream().noneMatch(file -> file.getName().matches("0+\\.json"))) {
                return file -> true;
            }
            Set<String> removed = log.stream()
                    .filter(file -> file.getName().matches("[0-9]+\\.json"))
                    .flatMap(commit -> text.apply(commit)
                            .lines()
                            .filter(REMOVAL.asPredicate())
                            .map(action -> new LogEntry(commit, action).fileName("/remove/path")))
                    .collect(Collectors.toSet());
            return file -> removed.contains(file.getName());
        }
    },
    HUDI(".hoodie", "hoodie\\.properties", ".*") {
        @Override
        Predicate<Path> mayHoldRemovedRows(List<Path> log, Function<Path, String> text) {
            // Even an insert copies existing rows to a new file.
            return file -> true;
        }
    },
    ICEBERG("metadata", "v?[0-9]{1,18}(-.*|\\.gz)?\\.metadata\\.json(\\.gz)?", "data") {
        @Override
        Predicate<Path> mayHoldRemovedRows(List<Path> log, Function<Path, String> text) {
            boolean isAppendOnly = log.stream().noneMatch(file -> file.getName().contains(".gz"))
                    && log.stream()
                            .map(text)
                            .noneMatch(Pattern.compile("\"operation\"\\s*:\\s*\"(?!append)")
                                    .asPredicate());
            return file -> !isAppendOnly;
        }
    };

    private static final Pattern REMOVAL = Pattern.compile("\"remove\"\\s*:\\s*\\{");

    private final String logFolder;
    private final Pattern logFile;
    private final Pattern dataFolder;

    TableFormat(String logFolder, String logFile, String dataFolder) {
        this.logFolder = logFolder;
        this.logFile = Pattern.compile(logFile);
        this.dataFolder = Pattern.compile(dataFolder);
    }

    /** Returns whether a file belongs to a log of this format. */
    boolean isLog(Path file) {
        return file.getParent().getName().equals(logFolder)
                && logFile.matcher(file.getName()).matches();
    }

    /** Returns where the log would be if a folder were a table. */
    Path logIn(Path folder) {
        return new Path(folder, logFolder);
    }

    /** Returns where the log would be if a path's parent were a table; empty if tables have no data under its name. */
    Optional<Path> logBeside(Path path) {
        return dataFolder.matcher(path.getName()).matches() ? Optional.of(logIn(path.getParent())) : Optional.empty();
    }

    /**
     * Returns a test for the data files that are refused without a connector. Passing it proves nothing about a file,
     * since only the connector knows about failed writes, rollbacks and changed columns.
     */
    abstract Predicate<Path> mayHoldRemovedRows(List<Path> log, Function<Path, String> text);

    /** Returns the connector that Waggle uses for this format, if any. */
    Optional<Connector> connector() {
        return switch (this) {
            case DELTA -> Optional.of(new DeltaConnector());
            case ICEBERG -> Optional.of(new IcebergConnector());
            case HUDI -> Optional.empty();
        };
    }

    /** Returns the name that {@code spark.read.format} takes. */
    String sparkName() {
        return name().toLowerCase(Locale.ROOT);
    }
}
