package org.waggle.sql.database;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The rows that a query's ORDER BY leaves in no particular order. Its keys need not be among the result's columns, so
 * the database finds them: it runs the query twice, with all columns as further keys, once ascending and once
 * descending. A group of tied rows ends wherever both runs have returned the same rows.
 */
public final class Ties {
    /** Number of extra rows read beyond a LIMIT, to find rows that tie with the result's last row. */
    private static final int ROWS_BEYOND_LIMIT = 1000;

    private static final Pattern LIMIT = Pattern.compile(
            "(?i)(?:limit (?:(?<skip>\\d{1,9}) , )?\\d++ ?)?(?:offset (?<offset>\\d{1,9}))?(?<rest>[ )]*)");

    private static final Ties NONE = new Ties(List.of());

    private final List<Span> spans;

    /** The positions {@code [start, end)} of the result may hold any of these rows, in any order. */
    private record Span(int start, int end, List<List<Object>> rows) {}

    private Ties(List<Span> spans) {
        this.spans = spans;
    }

    /**
     * Finds the rows that tie under a query's ORDER BY, by rerunning the query with extra sort keys. Reports no ties if
     * the database cannot run those queries.
     */
    public static Ties of(Database database, String sql, QueryResult result) {
        if (!result.isOrdered() || result.rows().isEmpty()) {
            return NONE;
        }
        // DuckDB puts NULL last in both directions. Dialects without NULLS FIRST reverse it by themselves.
        return find(database, sql, result, "ASC NULLS FIRST", "DESC NULLS LAST")
                .or(() -> find(database, sql, result, "ASC", "DESC"))
                .filter(ties -> ties.allow(result.rows(), new RowMatch(0)))
                .orElse(NONE);
    }

    private static Optional<Ties> find(Database database, String sql, QueryResult result, String up, String down) {
        try {
            SqlText.Ordered query = database.parse(sql).ordered().orElseThrow();
            int size = result.rows().size();
            int skipped = 0;
            long limit = Long.MAX_VALUE;
            String tail = query.tail();
            Matcher window = LIMIT.matcher(tail);
            if (window.matches() && window.start("rest") > 0) {
                skipped = Math.max(number(window.group("skip")), number(window.group("offset")));
                limit = Math.min(database.limits().maxResultRows(), (long) skipped + size + ROWS_BEYOND_LIMIT);
                tail = "LIMIT " + limit + window.group("rest");
            }
            List<List<Object>> ascending =
                    database.query(query.head() + keys(result, up) + tail).rows();
            List<List<Object>> descending =
                    database.query(query.head() + keys(result, down) + tail).rows();
            return ascending.size() == descending.size()
                    ? Optional.of(within(groups(ascending, descending, ascending.size() == limit), skipped, size))
                    : Optional.empty();
        } catch (QueryException e) {
            return Optional.empty();
        }
    }

    private static int number(@Nullable String digits) {
        return digits == null ? 0 : Integer.parseInt(digits);
    }

    private static String keys(QueryResult result, String direction) {
        return IntStream.rangeClosed(1, result.columns().size())
                .mapToObj(column -> ", %s %s ".formatted(column, direction))
                .collect(Collectors.joining());
    }

    /**
     * Finds the groups of tied rows from the ascending and the descending run. If the runs were truncated inside a
     * group, that group gets the rows that either run returned.
     */
    private static List<Span> groups(List<List<Object>> ascending, List<List<Object>> descending, boolean areCut) {
        List<Span> groups = new ArrayList<>();
        Map<List<Object>, Integer> surplus = new TreeMap<>(CellValues::compare);
        int start = 0;
        for (int i = 0; i < ascending.size(); i++) {
            count(surplus, ascending.get(i), -1);
            count(surplus, descending.get(i), 1);
            if (surplus.isEmpty()) {
                groups.add(new Span(start, i + 1, ascending.subList(start, i + 1)));
                start = i + 1;
            }
        }
        if (areCut && start < ascending.size()) {
            List<List<Object>> rows = new ArrayList<>(ascending.subList(start, ascending.size()));
            surplus.forEach((row, count) -> rows.addAll(Collections.nCopies(Math.max(0, count), row)));
            groups.add(new Span(start, ascending.size(), rows));
        }
        return groups;
    }

    private static void count(Map<List<Object>, Integer> counts, List<Object> row, int change) {
        counts.merge(row, change, (a, b) -> a + b == 0 ? null : a + b);
    }

    private static Ties within(List<Span> groups, int skipped, int size) {
        return new Ties(groups.stream()
                .map(group -> new Span(
                        Math.max(0, group.start() - skipped), Math.min(size, group.end() - skipped), group.rows()))
                .filter(span -> span.start() < span.end())
                .toList());
    }

    /** Returns whether the query could have returned these rows, in this order. */
    public boolean allow(List<List<Object>> rows, RowMatch match) {
        return !spans.isEmpty()
                && rows.size() == spans.get(spans.size() - 1).end()
                && spans.stream().allMatch(span -> match.areAmong(rows.subList(span.start(), span.end()), span.rows()));
    }

    /** Returns all rows that the query could have returned. */
    public List<List<Object>> rows() {
        return spans.stream().flatMap(span -> span.rows().stream()).toList();
    }

    /** Returns whether the query's LIMIT or OFFSET chooses among tied rows. */
    public boolean decideRows() {
        return spans.stream().anyMatch(span -> span.rows().size() > span.end() - span.start());
    }
}
