package org.waggle.sql.database;

import java.sql.SQLException;
import java.util.stream.Collectors;

/** A query is invalid or exceeds a limit. The message is one line for the query's author. */
public final class QueryException extends Exception {
    private static final long serialVersionUID = 1;

    private final String limit;

    QueryException(String message) {
        this(message, "");
    }

    QueryException(String message, String limit) {
        super(message);
        this.limit = limit;
    }

    /** Returns the key of {@link SqlLimits} that was exceeded, or an empty string. */
    public String limit() {
        return limit;
    }

    @Override
    public String getMessage() {
        return String.valueOf(super.getMessage());
    }

    /** Converts a database error, dropping the query excerpt or stack trace that databases append to the message. */
    static QueryException of(SQLException cause) {
        return new QueryException(String.valueOf(cause.getMessage())
                .strip()
                .lines()
                .takeWhile(line -> !line.isBlank() && !line.startsWith("\tat "))
                .map(String::strip)
                .collect(Collectors.joining(" ")));
    }

    static QueryException outOfMemory(SqlLimits limits) {
        return new QueryException(
                "the query exceeded the memory limit of %s MiB".formatted(limits.memoryMib()), "memory-mib");
    }

    static QueryException tooLarge() {
        return new QueryException("the result is larger than %s MiB".formatted(LimitedQuery.MAX_RESULT_BYTES >> 20));
    }

    static QueryException notOneSelect() {
        return new QueryException("only a single SELECT statement is allowed");
    }
}
