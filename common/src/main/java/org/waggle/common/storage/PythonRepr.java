package org.waggle.common.storage;

import java.util.Objects;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Rewrites the lists, arrays and dicts that pandas and datasets print into CSV cells, so that a parser of single-quoted
 * JSON reads them.
 */
final class PythonRepr {
    /** Python puts a string in double quotes only if it has a single one. */
    private static final Pattern START =
            Pattern.compile("\\[*+ *+(?:\\{?'|\"[^\"']*+'|-?\\d|None|nan|True|False|array\\()");

    /** A token (group 1), and the space that alone separates it from another value (group 2). */
    private static final Pattern TOKEN = Pattern.compile("""
        (?x) ( '(?:[^'\\\\]++|\\\\.)*+' | "(?:[^"\\\\]++|\\\\.)*+" | \\d++(?:\\.\\d*+)?(?:e[-+]\\d++)?
        | None | nan | True | False | array\\( | ](?:(?:,\\s*+dtype=[\\w'<]++)?\\))? | } | , )
        (\\s++(?=[-\\w'"\\[{]))?
        """);

    private static final Pattern ESCAPE =
            Pattern.compile("\\\\(?:(x\\p{XDigit}{2}|U00(?:0\\p{XDigit}|10)\\p{XDigit}{4})|.)");

    private PythonRepr() {}

    /** Rewrites a printed Python dict, list or NumPy array as single-quoted JSON. Returns any other text unchanged. */
    static String asJson(String text) {
        if (!START.matcher(text).lookingAt()) {
            return text;
        }
        // NumPy prints the outermost array without commas. One of plain values has none at all, unlike [1 500, 2 500].
        boolean hasCommas =
                TOKEN.matcher(text).results().anyMatch(token -> token.group(1).equals(","));
        return TOKEN.matcher(text).replaceAll(token -> {
            String value = rewritten(token.group(1));
            boolean lacksComma = token.group(2) != null && (!hasCommas || value.equals("]") || value.equals("}"));
            return Matcher.quoteReplacement(value + (lacksComma ? "," : "") + Objects.toString(token.group(2), ""));
        });
    }

    private static String rewritten(String token) {
        if (Character.isDigit(token.charAt(0))) {
            return token.replaceFirst("\\.(?!\\d)", ".0");
        }
        return switch (token) {
            case "None", "nan" -> "null";
            case "True" -> "true";
            case "False" -> "false";
            case "array(" -> "";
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
