package org.waggle.sql;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.waggle.common.data.Problem;
import org.waggle.common.failure.RunException;
import org.waggle.common.spi.TableReader.ReferenceQueries.Request;
import org.waggle.sql.database.Database;
import org.waggle.sql.database.DuckDb;
import org.waggle.sql.database.QueryException;
import org.waggle.sql.database.RowMatch;
import org.waggle.sql.database.SqlText;

/**
 * Finds the ground-truth queries that fail, return nothing, choose among tied rows, or give a different result on
 * Spark. Spark is a hundred times slower than DuckDB, so when queries differ only in their literals, Spark runs just
 * one of them.
 */
final class ReferenceReport {
    private static final int MAX_SPARK_QUERIES = 100;
    private static final int EXAMPLES = 10;

    /** Tolerance for comparisons with Spark, which rounds the quotients of decimals to six places. */
    private static final double SPARK_TOLERANCE = 1e-6;

    private final Databases databases;
    private final Set<String> seen = new HashSet<>();
    private final List<String> failing = new ArrayList<>();
    private final List<String> empty = new ArrayList<>();
    private final List<String> tied = new ArrayList<>();
    private final Set<String> shapes = new HashSet<>();
    private final List<String> comparable = new ArrayList<>();

    ReferenceReport(Databases databases) {
        this.databases = databases;
    }

    /** Gives the report of {@code waggle check}. */
    void report(
            List<Problem> problems,
            double tolerance,
            Function<Request, List<List<Object>>> spark,
            Consumer<String> lines) {
        problems.forEach(this::run);
        lines.accept("reference queries: %,d distinct in %,d problems; %,d fail, %,d are empty"
                .formatted(seen.size(), problems.size(), failing.size(), empty.size()));
        showExamples("fails", failing, lines);
        showExamples("empty", empty, lines);
        showExamples("tied", tied, lines);
        if (databases instanceof Databases.Shared shared && shared.database() instanceof DuckDb duckDb) {
            RowMatch match = new RowMatch(Math.max(tolerance, SPARK_TOLERANCE));
            List<String> differing = comparable.stream()
                    .flatMap(sql -> difference(duckDb, sql, match, spark).map(why -> described(sql, why)).stream())
                    .toList();
            lines.accept("DuckDB and Spark disagree on %,d of %,d compared queries (one of each of %,d query shapes)"
                    .formatted(differing.size(), comparable.size(), shapes.size()));
            showExamples("differs", differing, lines);
        }
    }

    /** Throws at the first query that both engines run, with different rows in whatever order. */
    static void requireAgreement(
            DuckDb database, Stream<Problem> problems, double tolerance, Function<Request, List<List<Object>>> spark) {
        RowMatch match = new RowMatch(Math.max(tolerance, SPARK_TOLERANCE));
        for (String sql : varied(problems)) {
            String difference;
            try {
                // DuckDB comes first, since it runs only queries, and Spark would run any statement.
                Reference reference = new Reference(database, sql);
                difference = reference.difference(
                        spark.apply(new Request(sql, database.limits().maxResultRows() + 1)), match);
            } catch (RunException | QueryException e) {
                // It is not Spark SQL, or its row is dropped.
                continue;
            }
            if (!difference.isEmpty() && !difference.equals(RowMatch.OTHER_ORDER)) {
                throw RunException.input(
                        "Cannot score with DuckDB, where a reference query gives other rows than on Spark: %s. Rewrite"
                                + " such references so that both agree; if they are in DuckDB's dialect, set engine:"
                                + " duckdb beside tables",
                        described(sql, "on Spark, " + difference));
            }
        }
    }

    /**
     * Returns every query that brings a new function or operator, and then those with the least used ones, up to the
     * limit. Spark takes a name in double quotes for a string, so a query that has one and runs in DuckDB was not
     * written for Spark.
     */
    private static List<String> varied(Stream<Problem> problems) {
        Set<String> shapes = new HashSet<>();
        Map<String, Integer> uses = new HashMap<>();
        SortedMap<Integer, List<String>> byFewestUses = new TreeMap<>();
        problems.map(problem -> FinalQuery.ofReference(problem.answer()))
                .forEach(sql -> tokenized(sql)
                        .filter(text ->
                                !text.shape().isEmpty() && !text.shape().contains("\"") && shapes.add(text.shape()))
                        .ifPresent(text -> {
                            int fewest = Integer.MAX_VALUE;
                            for (String operation : text.operations()) {
                                fewest = Math.min(fewest, uses.merge(operation, 1, Integer::sum));
                            }
                            byFewestUses
                                    .computeIfAbsent(fewest, any -> new ArrayList<>())
                                    .add(sql);
                        }));
        return byFewestUses.values().stream()
                .flatMap(List::stream)
                .limit(Math.max(
                        MAX_SPARK_QUERIES,
                        byFewestUses.getOrDefault(1, List.of()).size()))
                .toList();
    }

    private static Optional<SqlText> tokenized(String sql) {
        try {
            return Optional.of(SqlText.of(sql));
        } catch (QueryException tooLong) {
            return Optional.empty();
        }
    }

    private void run(Problem problem) {
        String sql = FinalQuery.ofReference(problem.answer());
        String id = databases instanceof SqliteFolders ? problem.extra().getOrDefault(SqliteFolders.COLUMN, "") : "";
        String shown = id.isEmpty() ? sql : "[%s] %s".formatted(id, sql);
        if (sql.isEmpty() || !seen.add(shown)) {
            return;
        }
        Database database;
        try {
            database = databases.of(problem);
        } catch (RunException e) {
            failing.add(described(shown, String.valueOf(e.getMessage())));
            return;
        }
        try {
            examine(new Reference(database, sql), sql, shown);
        } catch (QueryException e) {
            failing.add(described(shown, ReferenceFailure.reason(database, sql, e)));
        }
    }

    private void examine(Reference reference, String sql, String shown) throws QueryException {
        if (reference.result().isEmpty()) {
            empty.add(described(shown, reference.result().rows().isEmpty() ? "no rows" : "only NULL"));
            return;
        }
        if (reference.ties().decideRows()) {
            tied.add(described(shown, "other rows have the same sort keys"));
        }
        if (shapes.add(SqlText.of(sql).shape()) && shapes.size() <= MAX_SPARK_QUERIES) {
            comparable.add(sql);
        }
    }

    private static Optional<String> difference(
            DuckDb database, String sql, RowMatch match, Function<Request, List<List<Object>>> spark) {
        try {
            List<List<Object>> rows =
                    spark.apply(new Request(sql, database.limits().maxResultRows() + 1));
            String difference = new Reference(database, sql).difference(rows, match);
            return difference.isEmpty() ? Optional.empty() : Optional.of("on Spark, " + difference);
        } catch (RunException e) {
            return Optional.of("Spark fails: " + e.getMessage());
        } catch (QueryException e) {
            return Optional.of("DuckDB fails: " + e.getMessage());
        }
    }

    private static String described(String sql, String reason) {
        return "%.300s (%.400s)".formatted(sql.replaceAll("\\s+", " "), reason);
    }

    private static void showExamples(String finding, List<String> all, Consumer<String> lines) {
        all.stream().limit(EXAMPLES).forEach(query -> lines.accept("  %s: %s".formatted(finding, query)));
        if (all.size() > EXAMPLES) {
            lines.accept("  and %,d more".formatted(all.size() - EXAMPLES));
        }
    }
}
