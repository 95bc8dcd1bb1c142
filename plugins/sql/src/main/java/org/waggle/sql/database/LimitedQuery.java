package org.waggle.sql.database;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.DateTimeException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** Runs statements on a connection, within the limits on time and on the result's size. */
record LimitedQuery(Connection connection, SqlLimits limits) {
    static final int MAX_RESULT_BYTES = 64 << 20;

    private static final int FETCHED_ROWS = 1000;

    /**
     * Runs a query, and cancels it at the time limit. JDBC's own timeout takes only whole seconds, and does not cover
     * fetching.
     */
    QueryResult run(String sql, SqlText original) throws SQLException, QueryException {
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        try (Statement statement = connection.createStatement();
                Cancellation cancellation = new Cancellation(statement)) {
            statement.setFetchSize(FETCHED_ROWS);
            CompletableFuture<Boolean> unused = done.orTimeout(
                            (long) (limits.timeoutSeconds() * 1e9), TimeUnit.NANOSECONDS)
                    .exceptionallyAsync(late -> late instanceof TimeoutException && cancellation.request());
            try (ResultSet rows = statement.executeQuery(sql)) {
                QueryResult result = new QueryResult(
                        columns(rows), rows(rows), original.ordered().isPresent());
                requireInTime(done);
                return result;
            }
        } catch (SQLException e) {
            requireInTime(done);
            throw e;
        } finally {
            done.complete(true);
        }
    }

    private void requireInTime(CompletableFuture<Boolean> done) throws QueryException {
        if (done.isCompletedExceptionally()) {
            throw new QueryException(
                    "the query exceeded the time limit of %s s".formatted(limits.timeoutSeconds()), "timeout-seconds");
        }
    }

    /** Cancels a statement, but never while its connection is being closed: SQLite would touch freed memory. */
    private static final class Cancellation implements AutoCloseable {
        private final Statement statement;
        private boolean isOver;

        Cancellation(Statement statement) {
            this.statement = statement;
        }

        /**
         * Requests cancellation, and returns false if the statement is already over. The request repeats every second,
         * because it is lost if it arrives before execution starts.
         */
        synchronized boolean request() {
            if (isOver) {
                return false;
            }
            try {
                statement.cancel();
            } catch (SQLException closed) {
                return false;
            }
            CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS).execute(this::request);
            return true;
        }

        @Override
        public synchronized void close() {
            isOver = true;
        }
    }

    private static List<String> columns(ResultSet rows) throws SQLException {
        List<String> names = new ArrayList<>();
        for (int i = 1; i <= rows.getMetaData().getColumnCount(); i++) {
            names.add(rows.getMetaData().getColumnLabel(i));
        }
        return names;
    }

    private List<List<Object>> rows(ResultSet cursor) throws SQLException, QueryException {
        int columns = cursor.getMetaData().getColumnCount();
        List<List<Object>> rows = new ArrayList<>();
        long bytes = 0;
        while (cursor.next()) {
            if (rows.size() == limits.maxResultRows()) {
                throw new QueryException(
                        "the result has more than %s rows".formatted(limits.maxResultRows()), "max-result-rows");
            }
            List<Object> row = new ArrayList<>(columns);
            for (int i = 1; i <= columns; i++) {
                row.add(cell(cursor, i));
                bytes += CellValues.size(row.get(i - 1));
                if (bytes > MAX_RESULT_BYTES) {
                    throw QueryException.tooLarge();
                }
            }
            rows.add(row);
        }
        return rows;
    }

    private static @Nullable Object cell(ResultSet cursor, int column) throws SQLException, QueryException {
        try {
            return CellValues.ofJdbc(cursor.getObject(column));
        } catch (DateTimeException | ArithmeticException | IllegalArgumentException e) {
            // Such as TIME '24:00:00', which Java lacks.
            throw new QueryException("column %s has an unsupported value: %s".formatted(column, e.getMessage()));
        }
    }

    /** Returns a table's columns and their types, in parentheses. */
    String columnsOf(String table) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet none = statement.executeQuery("SELECT * FROM " + table + " WHERE 1 = 0")) {
            ResultSetMetaData columns = none.getMetaData();
            List<String> typed = new ArrayList<>();
            for (int i = 1; i <= columns.getColumnCount(); i++) {
                typed.add(Quoting.shown(
                                columns.getColumnLabel(i),
                                connection.getMetaData().getIdentifierQuoteString())
                        + " " + columns.getColumnTypeName(i));
            }
            return "(" + String.join(", ", typed) + ")";
        }
    }
}
