package org.waggle.sql.database;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The tokens of a statement in any dialect, in lower case, without comments, and with {@code ?} for literals. */
public final class SqlText {
    private static final int MAX_CHARACTERS = 1_000_000;

    /** A comment (group 1), a literal (group 2), a quoted name, a word or a sign. An unclosed quote runs to the end. */
    private static final String TOKENS =
            "(?s)(--[^\\n\\r]*+|/\\*.*?(?:\\*/|\\z))|('[^']*+'?|\\d[\\d.]*+)|\"[^\"]*+\"?|`[^`]*+`?|%s\\w++|\\S";

    private static final Pattern STANDARD = Pattern.compile(TOKENS.formatted(""));
    private static final Pattern SQLITE = Pattern.compile(TOKENS.formatted("\\[[^\\]]*+]?|"));

    private static final Set<String> WRITING = Set.of("insert", "update", "delete", "merge", "into");
    private static final Set<String> AFTER_ORDER = Set.of("limit", "offset", "fetch", "for", ";");

    /** The signs and keywords that compute, filter, combine or order values. */
    private static final Pattern OPERATOR = Pattern.compile("\\p{Punct}|all|and|anti|any|between|case|collate|cube"
            + "|current_\\w+|desc|distinct|div|escape|except|full|group|having|ilike|intersect|interval|is|join|lateral"
            + "|left|like|limit|natural|not|nulls|offset|or|order|range|regexp|right|rlike|rollup|rows|semi|union");

    private final String sql;
    private final List<Token> tokens = new ArrayList<>();

    /** A token at {@code [start, end)}; a parenthesis has the depth of what surrounds it. */
    private record Token(String text, int start, int end, int depth) {}

    /**
     * A query that is cut after the last key of its outermost ORDER BY.
     *
     * @param tail the LIMIT and whatever else follows, without comments and semicolons
     */
    record Ordered(String head, String tail) {}

    private SqlText(String sql, Pattern pattern) throws QueryException {
        if (sql.length() > MAX_CHARACTERS) {
            throw new QueryException("the query is longer than %s characters".formatted(MAX_CHARACTERS));
        }
        this.sql = sql;
        int depth = 0;
        Matcher token = pattern.matcher(sql);
        while (token.find()) {
            if (token.start(1) < 0) {
                String text = token.start(2) < 0 ? token.group().toLowerCase(Locale.ROOT) : "?";
                depth -= text.equals(")") ? 1 : 0;
                tokens.add(new Token(text, token.start(), token.end(), depth));
                depth += text.equals("(") ? 1 : 0;
            }
        }
    }

    /** Tokenizes a statement, or throws if it is too long. */
    public static SqlText of(String sql) throws QueryException {
        return new SqlText(sql, STANDARD);
    }

    /** As {@link #of}, with square brackets as quotes around names. */
    static SqlText ofSqlite(String sql) throws QueryException {
        return new SqlText(sql, SQLITE);
    }

    /** Returns a text that is equal for statements that differ only in literals, case and spacing. */
    public String shape() {
        return tokens.stream().map(Token::text).collect(Collectors.joining(" "));
    }

    /** Returns the functions and operators, without the names of tables, columns and aliases. */
    public Set<String> operations() {
        return IntStream.range(0, tokens.size())
                .filter(this::isOperation)
                .mapToObj(this::text)
                .collect(Collectors.toSet());
    }

    /** The type of a cast and the field of an extraction count, since each is a function of its own. */
    private boolean isOperation(int index) {
        return OPERATOR.matcher(text(index)).matches()
                || text(index + 1).equals("(")
                || (text(index - 1).equals("as") && text(index + 1).equals(")"))
                || (text(index - 2) + text(index - 1)).equals("::")
                || text(index - 2).equals("extract");
    }

    private String text(int index) {
        return index < 0 || index >= tokens.size() ? "" : tokens.get(index).text();
    }

    /** Returns whether a lower-case word occurs outside quotes and comments. */
    boolean hasWord(String word) {
        return tokens.stream().map(Token::text).anyMatch(word::equals);
    }

    /** Returns the statement's maximum bracket nesting depth. */
    int nesting() {
        int depth = 0;
        int deepest = 0;
        for (Token token : tokens) {
            depth += "([{".contains(token.text()) ? 1 : 0;
            depth -= ")]}".contains(token.text()) ? 1 : 0;
            deepest = Math.max(deepest, depth);
        }
        return deepest;
    }

    /**
     * Splits the query after its outermost ORDER BY; empty if it has none outside subqueries, windows and aggregates.
     */
    Optional<Ordered> ordered() {
        int outermost = tokens.stream()
                .filter(token -> !"();".contains(token.text()))
                .mapToInt(Token::depth)
                .min()
                .orElse(0);
        for (int i = tokens.size() - 1; i > 0; i--) {
            if (tokens.get(i).depth() == outermost
                    && tokens.get(i).text().equals("by")
                    && tokens.get(i - 1).text().equals("order")) {
                return Optional.of(cutAfterKeys(i));
            }
        }
        return Optional.empty();
    }

    private Ordered cutAfterKeys(int by) {
        int depth = tokens.get(by).depth();
        int end = by + 1;
        while (end < tokens.size()
                && tokens.get(end).depth() >= depth
                && !(tokens.get(end).depth() == depth
                        && AFTER_ORDER.contains(tokens.get(end).text()))) {
            end++;
        }
        String tail = tokens.subList(end, tokens.size()).stream()
                .filter(token -> !token.text().equals(";"))
                .map(token -> sql.substring(token.start(), token.end()))
                .collect(Collectors.joining(" "));
        return new Ordered(sql.substring(0, tokens.get(end - 1).end()), tail);
    }

    /**
     * Returns the statement without a final semicolon, if it is a query. Dialects disagree on where a string ends, so
     * any other semicolon is refused, even in a string.
     */
    String singleSelect() throws QueryException {
        String stripped = sql.strip();
        String body = stripped.endsWith(";") ? stripped.substring(0, stripped.length() - 1) : stripped;
        if (body.contains(";")
                || !Set.of("select", "with").contains(firstWord())
                || tokens.stream().map(Token::text).anyMatch(WRITING::contains)) {
            throw QueryException.notOneSelect();
        }
        return body;
    }

    /**
     * Returns whether the text is a single statement that starts like a query. This is reliable only if the database
     * tokenizes exactly as this class does.
     */
    boolean startsOneQuery() {
        return Set.of("select", "with", "values").contains(firstWord())
                && sql.indexOf('\0') < 0
                && tokens.stream()
                        .map(Token::text)
                        .dropWhile(text -> !text.equals(";"))
                        .allMatch(";"::equals);
    }

    private String firstWord() {
        return tokens.stream()
                .map(Token::text)
                .filter(text -> !text.equals("("))
                .findFirst()
                .orElse("");
    }
}
