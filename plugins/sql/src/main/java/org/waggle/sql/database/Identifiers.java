package org.waggle.sql.database;

import java.util.List;
import java.util.stream.Collectors;

/** Writes the names of tables and columns. */
final class Identifiers {
    private Identifiers() {}

    /** Returns a name, in quotes unless it is a plain word. */
    static String shown(String name, String quote) {
        return name.matches("[A-Za-z_]\\w*") ? name : quoted(name, quote);
    }

    /** Returns a qualified name for DuckDB, with every part in quotes. */
    static String quoted(List<String> parts) {
        return parts.stream().map(part -> quoted(part, "\"")).collect(Collectors.joining("."));
    }

    private static String quoted(String name, String quote) {
        return quote + name.replace(quote, quote + quote) + quote;
    }
}
