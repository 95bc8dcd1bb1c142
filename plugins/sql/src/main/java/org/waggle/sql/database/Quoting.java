package org.waggle.sql.database;

import java.util.List;
import java.util.stream.Collectors;

/** Quotes names and strings. */
final class Quoting {
    private Quoting() {}

    /** Returns a name, in quotes unless it is a plain word or the database has no quotes. */
    static String shown(String name, String quote) {
        return name.matches("[A-Za-z_]\\w*") || quote.isBlank() ? name : quoted(name, quote);
    }

    /** Returns a qualified name for DuckDB, with every part in quotes. */
    static String quoted(List<String> parts) {
        return parts.stream().map(part -> quoted(part, "\"")).collect(Collectors.joining("."));
    }

    /** Returns a string literal for DuckDB. */
    static String literal(String text) {
        return quoted(text, "'");
    }

    private static String quoted(String name, String quote) {
        return quote + name.replace(quote, quote + quote) + quote;
    }
}
