package org.waggle.sql.database;

import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.common.spi.TableReader.Snapshot;

/** Snapshots of Spark tables in an embedded, read-only DuckDB, which each JVM builds on first use. */
public record DuckDb(List<Snapshot> tables, SqlLimits limits) implements Database {
    static final String TOO_LARGE = "waggle_result_too_large";

    /**
     * A wrapper query that limits a result's rows and bytes. Limiting them while streaming would not work: DuckDB's
     * streamed results lose their error messages, and its driver puts 2,048 rows on the heap at once.
     */
    private static final String BOUNDED = "FROM (FROM query(%s) LIMIT %s) waggle_row QUALIFY CASE WHEN"
            + " sum(strlen(waggle_row::VARCHAR)) OVER (ROWS UNBOUNDED PRECEDING) > %s THEN error('%s') ELSE true END";

    public DuckDb {
        tables = List.copyOf(tables);
        List<String> names = tables.stream().map(DuckDb::shown).toList();
        if (names.stream().map(name -> name.toLowerCase(Locale.ROOT)).distinct().count() < names.size()) {
            throw RunException.input("Invalid tables: %s (must have distinct names)", names);
        }
    }

    /** Returns a table's name in DuckDB, which has schemas but not Spark's catalogs. */
    static List<String> name(Snapshot table) {
        return table.name()
                .subList(Math.max(0, table.name().size() - 2), table.name().size());
    }

    private static String shown(Snapshot table) {
        return name(table).stream().map(part -> Quoting.shown(part, "\"")).collect(Collectors.joining("."));
    }

    @Override
    public QueryResult query(String sql) throws QueryException {
        SqlText text = parse(sql);
        return pool().withConnection(connection -> {
            SelectOnly.require(connection, sql);
            try (Statement seed = connection.createStatement()) {
                seed.execute("SELECT setseed(0)");
            }
            String bounded = BOUNDED.formatted(
                    Quoting.literal(sql), limits.maxResultRows() + 1, LimitedQuery.MAX_RESULT_BYTES, TOO_LARGE);
            return new LimitedQuery(connection, limits).run(bounded, text);
        });
    }

    @Override
    public void validate(String sql) throws QueryException {
        pool().withConnection(connection -> {
            SelectOnly.require(connection, sql);
            try (PreparedStatement prepared = connection.prepareStatement(sql)) {
                return prepared.getMetaData();
            }
        });
    }

    @Override
    public String schemas() {
        try {
            return pool().withConnection(connection -> schemas(new LimitedQuery(connection, limits)));
        } catch (QueryException e) {
            throw new RunException(FailureKind.INPUT, "Cannot read the table schemas: " + e.getMessage(), e);
        }
    }

    private String schemas(LimitedQuery queries) throws SQLException {
        List<String> lines = new ArrayList<>();
        for (Snapshot table : tables) {
            lines.add(shown(table) + queries.columnsOf(Quoting.quoted(name(table))));
        }
        return String.join("\n", lines);
    }

    private DuckDbPool pool() {
        return DuckDbPool.of(this);
    }
}
