package org.waggle.common.storage;

import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Rewrites the dicts that pandas and datasets print into CSV cells, so that a parser of single-quoted JSON reads them.
 */
final class PythonRepr {
    private static final Pattern START = Pattern.compile("\\[?\\{'");
    private static final Pattern TOKEN = Pattern.compile("""
        (?x) '(?:[^'\\\\]++|\\\\.)*+' | "(?:[^"\\\\]++|\\\\.)*+"
        | None | True | False | array\\( | ](?:,\\s*+dtype=\\w+)?\\) | }(?=\\s++\\{)
        """);
    private static final Pattern ESCAPE =
            Pattern.compile("\\\\(?:(x\\p{XDigit}{2}|U00(?:0\\p{XDigit}|10)\\p{XDigit}{4})|.)");

    private PythonRepr() {}

    /** Rewrites a printed Python dict, or list of dicts, as single-quoted JSON. Returns any other text unchanged. */
    static String asJson(String text) {
        return START.matcher(text).lookingAt()
                ? TOKEN.matcher(text).replaceAll(token -> Matcher.quoteReplacement(rewritten(token.group())))
                : text;
    }

    private static String rewritten(String token) {
        return switch (token) {
            case "None" -> "null";
            case "True" -> "true";
            case "False" -> "false";
            case "array(" -> "";
            // NumPy prints the outermost array without commas.
            case "}" -> "},";
            default ->
                token.startsWith("]")
                        ? "]"
                        : ESCAPE.matcher(token).replaceAll(escape -> Matcher.quoteReplacement(jsonEscape(escape)));
        };
    }

    private static String jsonEscape(MatchResult escape) {
        if (escape.group(1) == null) {
            return escape.group();
        }
        return Character.toString(Integer.parseInt(escape.group(1).substring(1), 16))
                .chars()
                .mapToObj("\\u%04x"::formatted)
                .collect(Collectors.joining());
    }
}
