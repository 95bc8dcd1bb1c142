package org.waggle.sql.database;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import org.sqlite.SQLiteErrorCode;

/** Describes the tables and views of a SQLite connection, with their declared types and their keys. */
record SqliteSchemas(Connection connection) {
    private static final String TABLES = "SELECT schema, name FROM pragma_table_list WHERE type <> 'shadow'"
            + " AND name NOT LIKE 'sqlite\\_%' ESCAPE '\\' ORDER BY schema, name";

    /**
     * The query for a table's columns. It omits the hidden columns of virtual tables ({@code hidden = 1}), but keeps
     * generated columns.
     */
    private static final String COLUMNS = "SELECT name, type FROM pragma_table_xinfo(?2, ?1) WHERE hidden <> 1";

    private static final String PRIMARY_KEY = "SELECT name FROM pragma_table_info(?2, ?1) WHERE pk > 0 ORDER BY pk";
    private static final String FOREIGN_KEYS =
            "SELECT \"from\", \"table\", \"to\", id FROM pragma_foreign_key_list(?2, ?1) ORDER BY id, seq";

    /**
     * Returns a line such as {@code orders(id INTEGER, buyer INT REFERENCES people(id), PRIMARY KEY(id))} for each
     * table or view.
     */
    String text() throws SQLException {
        List<String> lines = new ArrayList<>();
        for (List<String> table : rows(TABLES, List.of())) {
            String schema = table.get(0).equals("main") ? "" : shown(table.get(0)) + ".";
            lines.add(schema + shown(table.get(1)) + "(" + columns(table) + ")");
        }
        return String.join("\n", lines);
    }

    private String columns(List<String> table) throws SQLException {
        List<List<String>> columns;
        try {
            columns = rows(COLUMNS, table);
        } catch (SQLException e) {
            if (e.getErrorCode() != SQLiteErrorCode.SQLITE_ERROR.code) {
                throw e;
            }
            // A view of a dropped table, or a virtual table of an absent extension. The others remain usable.
            return "cannot be queried";
        }
        List<ForeignKey> foreignKeys = foreignKeys(table);
        List<String> parts = new ArrayList<>();
        for (List<String> column : columns) {
            parts.add((shown(column.get(0)) + " " + column.get(1)).strip() + references(column.get(0), foreignKeys));
        }
        List<String> key =
                rows(PRIMARY_KEY, table).stream().map(row -> row.get(0)).toList();
        if (!key.isEmpty()) {
            parts.add("PRIMARY KEY" + listed(key));
        }
        foreignKeys.stream()
                .filter(foreign -> foreign.columns().size() > 1)
                .forEach(foreign -> parts.add("FOREIGN KEY" + listed(foreign.columns()) + foreign.references()));
        return String.join(", ", parts);
    }

    /** A foreign key's columns and its REFERENCES clause. */
    private record ForeignKey(List<String> columns, String references) {
        /** Combines a key's rows of {@code FOREIGN_KEYS}. They have no target columns if it refers to a primary key. */
        static ForeignKey of(List<List<String>> rows) {
            List<String> targets = rows.stream().map(row -> row.get(2)).toList();
            return new ForeignKey(
                    rows.stream().map(row -> row.get(0)).toList(),
                    " REFERENCES " + shown(rows.get(0).get(1)) + (targets.contains("") ? "" : listed(targets)));
        }
    }

    private List<ForeignKey> foreignKeys(List<String> table) throws SQLException {
        return rows(FOREIGN_KEYS, table).stream()
                .collect(Collectors.groupingBy(row -> row.get(3), LinkedHashMap::new, Collectors.toList()))
                .values()
                .stream()
                .map(ForeignKey::of)
                .distinct()
                .toList();
    }

    private static String references(String column, List<ForeignKey> foreignKeys) {
        return foreignKeys.stream()
                .filter(key -> key.columns().size() == 1 && key.columns().get(0).equalsIgnoreCase(column))
                .map(ForeignKey::references)
                .collect(Collectors.joining());
    }

    private static String listed(List<String> names) {
        return names.stream().map(SqliteSchemas::shown).collect(Collectors.joining(", ", "(", ")"));
    }

    private static String shown(String name) {
        return Quoting.shownInSqlite(name);
    }

    private List<List<String>> rows(String sql, List<String> parameters) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            for (int i = 0; i < parameters.size(); i++) {
                statement.setString(i + 1, parameters.get(i));
            }
            try (ResultSet cursor = statement.executeQuery()) {
                List<List<String>> rows = new ArrayList<>();
                while (cursor.next()) {
                    List<String> row = new ArrayList<>();
                    for (int i = 1; i <= cursor.getMetaData().getColumnCount(); i++) {
                        row.add(Objects.toString(cursor.getString(i), ""));
                    }
                    rows.add(row);
                }
                return rows;
            }
        }
    }
}
