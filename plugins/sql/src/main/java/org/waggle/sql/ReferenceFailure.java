package org.waggle.sql;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.waggle.sql.database.Database;
import org.waggle.sql.database.DuckDb;
import org.waggle.sql.database.QueryException;

/** Explains a failed ground-truth query to the user who, unlike the policy, can change the recipe's settings. */
final class ReferenceFailure {
    /**
     * Matches DuckDB errors that suggest SQLite's dialect: a selected column missing from GROUP BY, or a call of a
     * SQLite function.
     */
    private static final Pattern OF_SQLITE =
            Pattern.compile("(?i)must appear in the GROUP BY clause|with name (?:iif|julianday|datetime|total)\\b");

    private static final Pattern UNKNOWN_COLUMN = Pattern.compile("Referenced column (\"[^\"]*\") not found");

    private ReferenceFailure() {}

    /**
     * Returns the database's error message, followed by the recipe setting that could fix the error, if there is one.
     */
    static String reason(Database database, String sql, QueryException failure) {
        String message = "%.300s".formatted(failure.getMessage());
        if (!failure.limit().isEmpty()) {
            return "%s; raise limits.%s".formatted(message, failure.limit());
        }
        return database instanceof DuckDb && suggestsSqlite(sql, message)
                ? message + "; if the references are in SQLite's dialect, set engine: sqlite beside tables"
                : message;
    }

    /**
     * Returns whether an error suggests that the query was written for SQLite. One sign is an unknown double-quoted
     * column, which SQLite would read as a string.
     */
    private static boolean suggestsSqlite(String sql, String message) {
        Matcher column = UNKNOWN_COLUMN.matcher(message);
        return OF_SQLITE.matcher(message).find() || (column.find() && sql.contains(column.group(1)));
    }
}
