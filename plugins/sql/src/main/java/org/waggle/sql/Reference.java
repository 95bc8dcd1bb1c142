package org.waggle.sql;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.waggle.sql.database.ColumnOrders;
import org.waggle.sql.database.Database;
import org.waggle.sql.database.QueryException;
import org.waggle.sql.database.QueryResult;
import org.waggle.sql.database.RowMatch;
import org.waggle.sql.database.Ties;

/**
 * A reference query with its result. Finding the rows that tie under its ORDER BY takes two more queries, so that is
 * done lazily.
 */
final class Reference {
    private final Database database;
    private final String sql;
    private final QueryResult result;
    private @Nullable Ties ties;

    Reference(Database database, String sql) throws QueryException {
        this.database = database;
        this.sql = sql;
        this.result = database.query(sql);
    }

    QueryResult result() {
        return result;
    }

    Ties ties() {
        if (ties == null) {
            ties = Ties.of(database, sql, result);
        }
        return ties;
    }

    /**
     * Returns why the rows are not a valid result of the reference query, allowing for ties; an empty string if they
     * are valid.
     */
    String difference(List<List<Object>> rows, RowMatch match) {
        String difference = match.difference(result, rows);
        boolean isTie = !difference.isEmpty() && rows.size() == result.rows().size() && ties().allow(rows, match);
        return isTie ? "" : difference;
    }

    /** Returns whether the rows are a valid result of the reference query once their columns are reordered. */
    boolean allowsInAnotherColumnOrder(List<List<Object>> rows, RowMatch match) {
        if (rows.isEmpty()
                || rows.size() != result.rows().size()
                || result.columns().size() < 2) {
            return false;
        }
        List<List<Object>> candidates = ties().decideRows() ? ties().rows() : result.rows();
        return new ColumnOrders(rows, candidates, match)
                .anyMatch(arranged -> difference(arranged, match).isEmpty());
    }
}
