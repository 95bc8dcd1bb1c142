package org.waggle.sql;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.apache.hadoop.fs.Path;
import org.waggle.common.data.Problem;
import org.waggle.common.failure.RunException;
import org.waggle.common.message.Term;
import org.waggle.common.spi.TableReader.Snapshot;
import org.waggle.common.storage.SqliteFiles;
import org.waggle.common.storage.Storage;
import org.waggle.sql.database.Database;
import org.waggle.sql.database.SqlLimits;
import org.waggle.sql.database.Sqlite;
import org.waggle.sql.database.SqliteFile;

/** Folders of SQLite files, among which a problem chooses by its column {@code db_id}, as in Spider and BIRD. */
record SqliteFolders(List<Snapshot> folders, SqlLimits limits) implements Databases {
    static final String COLUMN = "db_id";

    private static final Map<Key, SqliteFile> FOUND = new ConcurrentHashMap<>();

    private record Key(List<String> snapshots, String id) {}

    @Override
    public Database of(Problem problem) {
        String id = problem.extra().getOrDefault(COLUMN, "").strip();
        if (id.isEmpty()) {
            throw RunException.input(
                    "Missing value: db_id%s (it chooses among the databases; if task.columns is set, it"
                            + " needs db_id: COLUMN)",
                    Term.OF_PROBLEM.of(problem.id()));
        }
        Key key = new Key(folders.stream().map(Snapshot::id).toList(), id);
        return new Sqlite(List.of(FOUND.computeIfAbsent(key, any -> find(id, problem))), limits);
    }

    /**
     * Finds the one SQLite file for a {@code db_id}. Matches of equal size count as the same file, because Spider has
     * its development databases in two folders.
     */
    private SqliteFile find(String id, Problem problem) {
        Storage storage = folders.get(0).storage().open();
        List<SqliteFile> found = folders.stream()
                .flatMap(folder ->
                        SqliteFiles.find(storage, new Path(folder.files().get(0)), id)
                                .map(file -> new SqliteFile(folder, id, file.toString()))
                                .stream())
                .toList();
        if (found.isEmpty()) {
            throw RunException.input(
                    "Invalid db_id%s: %.100s (there is no %<.100s/%<.100s.sqlite in %s)",
                    Term.OF_PROBLEM.of(problem.id()), id, names());
        }
        if (found.stream()
                        .map(file -> storage.length(new Path(file.uri())))
                        .distinct()
                        .count()
                > 1) {
            throw RunException.input(
                    "Invalid db_id%s: %s (%s have different databases of that name; rename one)",
                    Term.OF_PROBLEM.of(problem.id()), id, names());
        }
        return found.get(0);
    }

    private String names() {
        return folders.stream().map(folder -> folder.name().get(0)).collect(Collectors.joining(", "));
    }
}
