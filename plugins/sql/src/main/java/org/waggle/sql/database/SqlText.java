package org.waggle.sql.database;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The tokens of a statement in any dialect, in lower case, without comments, and with {@code ?} for literals. */
public final class SqlText {
    /** A comment (group 1), a literal (group 2), a quoted name, a word or a sign. An unclosed quote runs to the end. */
    private static final Pattern TOKEN = Pattern.compile(
            "(?s)(--[^\\n\\r]*+|/\\*.*?(?:\\*/|\\z))|('[^']*+'?|\\d[\\d.]*+)|\"[^\"]*+\"?|`[^`]*+`?|\\w++|\\S");

    private static final Set<String> WRITING = Set.of("insert", "update", "delete", "merge", "into");

    private final String sql;
    private final List<String> tokens = new ArrayList<>();

    /** Splits a statement; it never throws. */
    public SqlText(String sql) {
        this.sql = sql;
        Matcher token = TOKEN.matcher(sql);
        while (token.find()) {
            if (token.start(1) < 0) {
                tokens.add(token.start(2) < 0 ? token.group().toLowerCase(Locale.ROOT) : "?");
            }
        }
    }

    /** Returns a text that is equal for statements that differ only in literals, case and spacing. */
    public String shape() {
        return String.join(" ", tokens);
    }

    /** Returns the greatest number of open brackets. */
    int nesting() {
        int depth = 0;
        int deepest = 0;
        for (String token : tokens) {
            depth += "([{".contains(token) ? 1 : 0;
            depth -= ")]}".contains(token) ? 1 : 0;
            deepest = Math.max(deepest, depth);
        }
        return deepest;
    }

    /** Returns whether it has an ORDER BY outside of its subqueries, windows and aggregates. */
    boolean isOrdered() {
        int depth = 0;
        int outermost = Integer.MAX_VALUE;
        int ordered = -1;
        for (int i = 0; i < tokens.size(); i++) {
            String token = tokens.get(i);
            if (token.equals("(") || token.equals(")")) {
                depth += token.equals("(") ? 1 : -1;
            } else if (!token.equals(";")) {
                outermost = Math.min(outermost, depth);
                if (depth == outermost
                        && token.equals("by")
                        && i > 0
                        && tokens.get(i - 1).equals("order")) {
                    ordered = depth;
                }
            }
        }
        return ordered == outermost;
    }

    /**
     * Returns the statement without a final semicolon, if it is a query. Dialects disagree on where a string ends, so
     * any other semicolon is refused, even in a string.
     */
    String singleSelect() throws QueryException {
        String stripped = sql.strip();
        String body = stripped.endsWith(";") ? stripped.substring(0, stripped.length() - 1) : stripped;
        String first =
                tokens.stream().filter(token -> !token.equals("(")).findFirst().orElse("");
        if (body.contains(";")
                || !(first.equals("select") || first.equals("with"))
                || tokens.stream().anyMatch(WRITING::contains)) {
            throw QueryException.notOneSelect();
        }
        return body;
    }
}
