package org.waggle.sql;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import org.waggle.common.data.Problem;
import org.waggle.common.failure.RunException;
import org.waggle.common.spi.TableReader.ReferenceQueries.Request;
import org.waggle.sql.database.Database;
import org.waggle.sql.database.DuckDb;
import org.waggle.sql.database.QueryException;
import org.waggle.sql.database.QueryResult;
import org.waggle.sql.database.RowMatch;
import org.waggle.sql.database.SqlText;

/**
 * Finds the reference queries that fail, return nothing, or return something else on Spark. Spark is a hundred times
 * slower than DuckDB, so it runs only one of the queries that differ in nothing but their literals.
 */
final class ReferenceReport {
    private static final int MAX_SPARK_QUERIES = 100;
    private static final int EXAMPLES = 10;

    private final Database database;
    private final RowMatch match;
    private final Function<Request, List<List<Object>>> spark;
    private final List<String> failing = new ArrayList<>();
    private final List<String> empty = new ArrayList<>();
    private final List<String> differing = new ArrayList<>();
    private final Set<String> shapes = new HashSet<>();

    ReferenceReport(Database database, RowMatch match, Function<Request, List<List<Object>>> spark) {
        this.database = database;
        this.match = match;
        this.spark = spark;
    }

    List<String> lines(List<Problem> problems) {
        List<String> queries = problems.stream()
                .map(problem -> FinalQuery.ofReference(problem.answer()))
                .filter(sql -> !sql.isEmpty())
                .distinct()
                .toList();
        queries.forEach(this::run);
        List<String> lines = new ArrayList<>();
        lines.add("reference queries: %,d distinct in %,d problems; %,d fail, %,d are empty"
                .formatted(queries.size(), problems.size(), failing.size(), empty.size()));
        lines.addAll(examples(failing));
        lines.addAll(examples(empty));
        if (!empty.isEmpty()) {
            lines.add("hint: an empty reference rewards any query that finds nothing; remove those problems");
        }
        if (database instanceof DuckDb) {
            lines.add("DuckDB and Spark disagree on %,d of %,d compared queries (one of each of %,d query shapes)"
                    .formatted(differing.size(), Math.min(shapes.size(), MAX_SPARK_QUERIES), shapes.size()));
            lines.addAll(examples(differing));
        }
        return lines;
    }

    private void run(String sql) {
        try {
            QueryResult result = database.query(sql);
            if (result.rows().stream().flatMap(List::stream).allMatch(Objects::isNull)) {
                empty.add(line("empty", sql, result.rows().isEmpty() ? "no rows" : "only NULL"));
            } else if (database instanceof DuckDb
                    && shapes.add(new SqlText(sql).shape())
                    && shapes.size() <= MAX_SPARK_QUERIES) {
                compare(sql, result);
            }
        } catch (QueryException e) {
            failing.add(line("fails", sql, e.getMessage()));
        }
    }

    private void compare(String sql, QueryResult result) {
        try {
            String difference = match.difference(
                    result, spark.apply(new Request(sql, database.limits().maxResultRows() + 1)));
            if (!difference.isEmpty()) {
                differing.add(line("differs", sql, "on Spark, " + difference));
            }
        } catch (RunException e) {
            differing.add(line("differs", sql, "Spark fails: " + e.getMessage()));
        }
    }

    private static String line(String finding, String sql, String reason) {
        return "  %s: %.300s (%.300s)".formatted(finding, sql.replaceAll("\\s+", " "), reason);
    }

    private static List<String> examples(List<String> all) {
        List<String> shown = new ArrayList<>(all.subList(0, Math.min(all.size(), EXAMPLES)));
        if (all.size() > EXAMPLES) {
            shown.add("  and %,d more".formatted(all.size() - EXAMPLES));
        }
        return shown;
    }
}
