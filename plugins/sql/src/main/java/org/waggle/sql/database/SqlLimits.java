package org.waggle.sql.database;

import java.io.Serializable;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.failure.Check;

@Doc("Limits on SQL tables and queries. A query that exceeds one returns an error.")
public record SqlLimits(
        @Default("1000000") @Doc("Maximum rows of a Spark table, >= 1. A larger table is refused at the start.")
        int maxTableRows,

        @Default("100000") @Doc("Maximum rows of a query's result, >= 1.")
        int maxResultRows,

        @Default("10") @Doc("Time limit of a query in seconds, > 0.")
        double timeoutSeconds,

        @Default("256")
        @Doc("Memory limit of a DuckDB or SQLite query in MiB, >= 16. An executor runs up to four at once.")
        int memoryMib,

        @Default("4") @Doc("Maximum connections from one executor to the database at url, >= 1.")
        int maxConnections)
        implements Serializable {
    /** The defaults. */
    public static final SqlLimits DEFAULT = new SqlLimits(1_000_000, 100_000, 10, 256, 4);

    private static final int MAX_ROWS = 2_000_000_000;

    public SqlLimits {
        Check.that(
                maxTableRows >= 1 && maxTableRows <= MAX_ROWS, "max-table-rows", maxTableRows, "must be in [1, 2e9]");
        Check.that(
                maxResultRows >= 1 && maxResultRows <= MAX_ROWS,
                "max-result-rows",
                maxResultRows,
                "must be in [1, 2e9]");
        Check.that(timeoutSeconds > 0, "timeout-seconds", timeoutSeconds, "must be > 0");
        Check.that(memoryMib >= 16, "memory-mib", memoryMib, "must be >= 16");
        Check.that(maxConnections >= 1, "max-connections", maxConnections, "must be >= 1");
    }
}
