package org.waggle.executor.prompt.task;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import org.waggle.common.checkpoint.StoredRun;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.failure.Check;
import org.waggle.executor.text.tokenizer.Truncation;

@Doc("A Spark table or SQL query. It is read once at the start and stored as a snapshot in the run folder.")
public record Table(
        @Default("''") @Doc("Table or view name, such as sales.questions; empty if sql is set.")
        String name,

        @Default("''") @Doc("Spark SQL query; empty if name is set.")
        String sql,

        Map<String, String> columns,
        Map<String, String> extract,
        HeldOut heldOut,
        int maxTokens,
        BadRowAction tooLong,
        BadRowAction invalid,
        Decontamination decontaminate,
        Truncation truncate,
        Preprocessing preprocessing,
        String inputCol,
        String labelCol,
        String labelType)
        implements RowTask {
    public Table {
        query(name, sql);
        Check.that(
                heldOut.paths().isEmpty(),
                "held-out",
                "files",
                "must be a fraction, or {type: table, name: …} or {type: table, sql: …}");
        columns = ColumnRoles.completed(columns);
        ColumnRoles.check(columns, extract, maxTokens);
        extract = Collections.unmodifiableMap(new TreeMap<>(extract));
    }

    /** Returns the settings for decoding rows that the caller supplies. An invalid row is refused. */
    public static Table ofRows(
            Map<String, String> columns, Map<String, String> extract, int maxTokens, BadRowAction tooLong) {
        return whole("rows", "", columns, extract, maxTokens, tooLong);
    }

    /** Returns a table or query that is read whole: without a held-out split or a length limit. */
    public static Table whole(String name, String sql, Map<String, String> columns) {
        return whole(name, sql, columns, Map.of(), 0, BadRowAction.REFUSE);
    }

    private static Table whole(
            String name,
            String sql,
            Map<String, String> columns,
            Map<String, String> extract,
            int maxTokens,
            BadRowAction tooLong) {
        return new Table(
                name,
                sql,
                columns,
                extract,
                new HeldOut.Share(0),
                maxTokens,
                tooLong,
                BadRowAction.REFUSE,
                new Decontamination.None(),
                Truncation.NONE,
                new Preprocessing.Standard(),
                "",
                "",
                "");
    }

    /** Returns {@code sql}, or a query that reads the table {@code name}. Exactly one of them must be set. */
    public static String query(String name, String sql) {
        Check.that(
                name.isBlank() != sql.isBlank(),
                name.isBlank() ? "name" : "sql",
                name.isBlank() ? "''" : sql,
                "must set exactly one of name (a table) and sql (a query)");
        return name.isBlank() ? sql : "TABLE " + name;
    }

    /** Returns the SQL query that selects the rows. */
    public String query() {
        return query(name, sql);
    }

    /** Returns the name of a table or query for use in messages. */
    public static String shown(String name) {
        return name.isBlank() ? "of the query" : name;
    }

    /** Returns whether a name is that of the temporary view of a DataFrame. */
    public static boolean isDataFrame(String name) {
        return name.matches("waggle_(table|eval|split)_[0-9a-f]{32}") || StoredRun.wasDataFrame(name);
    }

    /** Returns whether a name is that of the temporary view of a DatasetDict's held-out split. */
    public static boolean isSplitOfDict(String name) {
        return isDataFrame(name) && name.startsWith("waggle_split_");
    }

    /** Returns what messages call the data at a {@link #path}. A DataFrame's view has a name that no user has seen. */
    public static String described(String path) {
        if (!isDataFrame(path)) {
            return "data " + path;
        }
        return path.contains("waggle_eval_") || isSplitOfDict(path) ? "eval_dataset" : "the DataFrame";
    }

    @Override
    public String path() {
        return shown(name);
    }
}
