package org.waggle.sql.database;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.sqlite.Function;
import org.sqlite.SQLiteConnection;
import org.sqlite.SQLiteLimits;
import org.waggle.common.data.Seed;

/** Inspects the program that SQLite compiles a statement to, and restricts the connection that is to run it. */
record SqliteSandbox(SQLiteConnection connection, SqlLimits limits) {
    private static final int MAX_INSTRUCTIONS = 250_000;

    /** Functions that are rejected because they reach outside the database or are not reproducible. */
    private static final Set<String> FORBIDDEN = Set.of("load_extension", "fts3_tokenizer", "randomblob");

    /**
     * Functions that the JDBC driver adds to SQLite. They are rejected because no other client has them, and some
     * allocate without a limit.
     */
    private static final Set<String> OF_DRIVER = Set.of("""
        atn2 charindex cot coth difference leftstr lower_quartile mode padc padl padr proper replicate reverse \
        rightstr square stdev strfilter upper_quartile variance\
        """.split(" "));

    /**
     * Matches SQLite's table-valued {@code pragma_*} functions, except those that describe tables, indexes and foreign
     * keys.
     */
    private static final Pattern PRAGMA = Pattern.compile(
            "(?i)\\bpragma_(?!(?:table_x?info|table_list|foreign_key_list|index_list|index_x?info)\\b)\\w+");

    private static final Set<String> CALLS = Set.of("Function", "PureFunc", "AggStep", "AggFinal", "AggValue");

    /** The SQLite opcodes, other than function calls, that can allocate a long string or blob. */
    private static final Set<String> ALLOCATING =
            Set.of("Cast", "Column", "Concat", "Copy", "MakeRecord", "RowData", "SorterData", "VColumn");

    /**
     * Rejects anything but a single query, and sets the connection's limits. SQLite's own memory limit is process-wide,
     * so each value that the program can hold is instead limited to an equal share of the configured memory.
     */
    void admit(String sql, SqlText text) throws SQLException, QueryException {
        // This also keeps out "backup" and "restore", which the driver would run itself.
        if (!text.startsOneQuery()) {
            throw QueryException.notOneSelect();
        }
        Matcher pragma = PRAGMA.matcher(sql);
        if (pragma.find()) {
            throw new QueryException("the table function %s is not allowed".formatted(pragma.group()));
        }
        connection.setLimit(SQLiteLimits.SQLITE_LIMIT_VDBE_OP, MAX_INSTRUCTIONS);
        long share = ((long) limits.memoryMib() << 20) / Math.max(1, allocations(sql));
        connection.setLimit(SQLiteLimits.SQLITE_LIMIT_LENGTH, (int) Math.min(share, LimitedQuery.MAX_RESULT_BYTES));
        Function.create(connection, "random", new SeededRandom(), 0, 0);
    }

    private int allocations(String sql) throws SQLException, QueryException {
        int count = 0;
        try (Statement statement = connection.createStatement();
                ResultSet program = statement.executeQuery("EXPLAIN " + sql)) {
            while (program.next()) {
                String opcode = program.getString("opcode");
                if (opcode.equals("Transaction") && program.getInt("p2") != 0) {
                    throw QueryException.notOneSelect();
                }
                if (CALLS.contains(opcode)) {
                    requireAllowed(String.valueOf(program.getString("p4")));
                }
                count += CALLS.contains(opcode) || ALLOCATING.contains(opcode) ? 1 : 0;
            }
        }
        return count;
    }

    /** Rejects a call of a disallowed function, given as EXPLAIN prints it: {@code name(number of arguments)}. */
    private static void requireAllowed(String call) throws QueryException {
        String name = call.replaceFirst("\\(.*", "").toLowerCase(Locale.ROOT);
        if (FORBIDDEN.contains(name)) {
            throw new QueryException("the function %s is not allowed".formatted(name));
        }
        if (OF_DRIVER.contains(name)) {
            throw new QueryException("no such function: " + name);
        }
    }

    /** Replaces SQLite's {@code random()} with a sequence that is the same in every query. */
    private static final class SeededRandom extends Function {
        private long calls;

        @Override
        protected void xFunc() throws SQLException {
            result(new Seed(0).at(calls++).bits());
        }
    }
}
