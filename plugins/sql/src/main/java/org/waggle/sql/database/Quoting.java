package org.waggle.sql.database;

import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;

/** Quotes names and strings. */
final class Quoting {
    /** DuckDB's reserved words, which include most of those of other databases. */
    private static final Set<String> RESERVED = Set.of("""
        all analyse analyze and anti any array as asc asof asymmetric at authorization binary both by case cast
        check collate collation column columns concurrently constraint create cross default deferrable desc
        describe distinct do else end except false fetch for foreign freeze from full generated glob group
        having ilike in initially inner intersect into is isnull join lambda lateral leading left like limit map
        natural not notnull null offset on only or order outer overlaps pivot pivot_longer pivot_wider placing
        positional primary qualify references returning right select semi show similar some struct summarize
        symmetric table tablesample then to trailing true try_cast tuple union unique unpack unpivot using
        variadic verbose when where window with\
        """.split("\\s"));

    /** Words that SQLite reserves and DuckDB does not. */
    private static final Set<String> RESERVED_IN_SQLITE = Set.of("""
        add alter autoincrement between commit delete drop escape exists index insert nothing set transaction update \
        values\
        """.split(" "));

    private Quoting() {}

    /** Returns a name, in quotes unless it is a plain word or the database has no quotes. */
    static String shown(String name, String quote) {
        boolean isPlain = name.matches("[A-Za-z_]\\w*") && !RESERVED.contains(name.toLowerCase(Locale.ROOT));
        return isPlain || quote.isBlank() ? name : quoted(name, quote);
    }

    /** As {@link #shown}, for SQLite. */
    static String shownInSqlite(String name) {
        return RESERVED_IN_SQLITE.contains(name.toLowerCase(Locale.ROOT)) ? quoted(name, "\"") : shown(name, "\"");
    }

    /** Returns a qualified name, with every part in quotes. */
    static String quoted(List<String> parts) {
        return parts.stream().map(part -> quoted(part, "\"")).collect(Collectors.joining("."));
    }

    /** Returns a standard string literal. */
    static String literal(String text) {
        return quoted(text, "'");
    }

    private static String quoted(String name, String quote) {
        return quote + name.replace(quote, quote + quote) + quote;
    }
}
