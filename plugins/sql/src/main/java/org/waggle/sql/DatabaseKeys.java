package org.waggle.sql;

import java.util.List;
import org.waggle.common.failure.Check;
import org.waggle.common.failure.RunException;
import org.waggle.common.failure.Secrets;
import org.waggle.common.spi.TableReader.Snapshot;
import org.waggle.sql.database.Database;
import org.waggle.sql.database.DuckDb;
import org.waggle.sql.database.JdbcDatabase;
import org.waggle.sql.database.SqlLimits;

/** The keys with which the environment and the reward choose a database. */
record DatabaseKeys(List<String> tables, String url, SqlLimits limits) {
    static final String TABLES = "Spark tables or views (shop.orders), or paths of files or folders, whose tables are"
            + " named after them. They are copied to the run folder and queried by DuckDB. With url, tables of that"
            + " database.";
    static final String URL =
            "JDBC URL of a database to query instead of DuckDB. Write secrets as ${NAME}, which is read"
                    + " from the environment of the driver and the executors.";
    static final String LIMITS = "Limits on tables and queries.";

    void validate() {
        Check.that(tables.stream().noneMatch(String::isBlank), "tables", tables, "must not have an empty name");
        Check.that(url.isEmpty() || url.startsWith("jdbc:"), "url", Secrets.MASK, "must start with jdbc:");
    }

    List<String> sparkTables() {
        return url.isEmpty() ? tables : List.of();
    }

    Database database(List<Snapshot> snapshots) {
        return url.isEmpty() ? new DuckDb(snapshots, limits) : new JdbcDatabase(url, tables, limits);
    }

    static RunException unbound(String component) {
        return RunException.input(
                "Cannot use %s: its tables have not been read (use a command that runs on Spark, such as evaluate)",
                component);
    }
}
