package org.waggle.sql;

import java.util.List;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.failure.Check;
import org.waggle.common.failure.RunException;
import org.waggle.common.failure.Secrets;
import org.waggle.common.spi.NativeDependency;
import org.waggle.common.spi.TableReader;
import org.waggle.common.storage.SqliteFiles;
import org.waggle.common.storage.Storage;
import org.waggle.sql.database.Database;
import org.waggle.sql.database.DuckDb;
import org.waggle.sql.database.EngineLibrary;
import org.waggle.sql.database.JdbcDatabase;
import org.waggle.sql.database.SqlLimits;
import org.waggle.sql.database.Sqlite;
import org.waggle.sql.database.SqliteFile;
import org.waggle.sql.database.SqliteImport;

/** The recipe settings with which the SQL environment and the SQL reward choose a database. */
interface DatabaseKeys extends TableReader {
    @Default("[]")
    @Doc("Spark tables or views (shop.orders), or paths of files or folders, whose tables are"
            + " named after them. They are copied to the run folder and queried by the engine. Or SQLite files, which"
            + " SQLite queries. With url, tables of that database.")
    List<String> tables();

    @Default("[]")
    @Doc("Instead of tables: folders of SQLite files, as in Spider and BIRD. A row's column"
            + " db_id chooses ID/ID.sqlite or ID.sqlite. They are copied to the run folder.")
    List<String> databases();

    @Default("''")
    @Doc("JDBC URL of a database to query instead of DuckDB. Write secrets as ${NAME}, which is read"
            + " from the environment of the driver and the executors.")
    String url();

    @Default("auto")
    @Doc(
            "Database that queries Spark tables and data files. auto is DuckDB, and refuses references that give other rows"
                    + " on Spark. Choose duckdb or sqlite for references in that dialect. SQLite files are always queried by SQLite.")
    Engine engine();

    @Default("{}")
    @Doc("Limits on tables and queries.")
    SqlLimits limits();

    static void check(List<String> tables, List<String> databases, String url, Engine engine) {
        Check.that(tables.stream().noneMatch(String::isBlank), "tables", tables, "must not have an empty name");
        Check.that(
                databases.stream().noneMatch(String::isBlank), "databases", databases, "must not have an empty path");
        Check.that(url.isEmpty() || url.startsWith("jdbc:"), "url", Secrets.MASK, "must start with jdbc:");
        Check.that(url.isEmpty() || engine != Engine.SQLITE, "engine", "sqlite", "cannot be combined with url");
        Check.that(
                databases.isEmpty() || (tables.isEmpty() && url.isEmpty()),
                "databases",
                databases,
                "cannot be combined with tables or url");
    }

    /** Returns whether tables, database folders or a URL are set. */
    default boolean hasOwnDatabase() {
        return !tables().isEmpty() || !databases().isEmpty() || !url().isEmpty();
    }

    @Override
    default List<String> sqliteFolders() {
        return databases();
    }

    @Override
    default long maxTableRows() {
        return limits().maxTableRows();
    }

    @Override
    default List<String> sparkTables() {
        return url().isEmpty() ? tables() : List.of();
    }

    /** Returns the libraries of the database that {@link #databasesOver} will choose. */
    @Override
    default List<NativeDependency> nativeDependencies(Storage storage) {
        if (!hasOwnDatabase() || !url().isEmpty()) {
            return List.of();
        }
        if (tables().stream().allMatch(table -> isSqliteFile(storage, table))) {
            return List.of(EngineLibrary.SQLITE);
        }
        // DuckDB reads the Parquet snapshots for either engine.
        return engine() == Engine.SQLITE
                ? List.of(EngineLibrary.DUCKDB, EngineLibrary.SQLITE)
                : List.of(EngineLibrary.DUCKDB);
    }

    private static boolean isSqliteFile(Storage storage, String table) {
        // A quoted catalog name need not be a valid path.
        return !table.contains("`") && SqliteFiles.isDatabase(storage, storage.qualified(table));
    }

    default Databases databasesOver(List<Snapshot> snapshots) {
        return databases().isEmpty()
                ? new Databases.Shared(database(snapshots), engine())
                : new SqliteFolders(snapshots, limits());
    }

    private Database database(List<Snapshot> snapshots) {
        if (!url().isEmpty()) {
            return new JdbcDatabase(url(), tables(), limits());
        }
        List<SqliteFile> files = snapshots.stream()
                .filter(table -> table.format() == Snapshot.Format.SQLITE)
                .map(table ->
                        new SqliteFile(table, table.name().get(0), table.files().get(0)))
                .toList();
        if (files.isEmpty()) {
            return engine() == Engine.SQLITE ? new SqliteImport(snapshots, limits()) : new DuckDb(snapshots, limits());
        }
        if (files.size() < snapshots.size()) {
            throw RunException.input(
                    "Invalid tables: %s (SQLite files cannot be queried together with other tables; import those into"
                            + " a SQLite file)",
                    tables());
        }
        return new Sqlite(files, limits());
    }

    static RunException unbound(String component) {
        return RunException.input(
                "Cannot use %s: its tables have not been read (use train, evaluate, play or reward)", component);
    }
}
