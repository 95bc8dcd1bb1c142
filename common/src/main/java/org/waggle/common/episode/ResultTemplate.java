package org.waggle.common.episode;

import com.fasterxml.jackson.databind.JsonNode;
import java.net.URLDecoder;
import java.nio.CharBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.waggle.common.storage.Json;

/** Reduces a tool's result to a template for comparison, by removing echoed arguments, ids, times and punctuation. */
final class ResultTemplate {
    /**
     * Minimum characters that must match an argument's start to count as a truncated echo. A shorter match may be a
     * coincidence.
     */
    private static final int MIN_PARTIAL_ECHO = 12;

    /** Number of leading characters of a result that are normalized, to bound the work. The rest is kept unchanged. */
    private static final int MAX_CHARACTERS = 4000;

    private static final Pattern ESCAPE = Pattern.compile("\\\\[nrt]|\\\\u(\\p{XDigit}{4})|(?:%\\p{XDigit}{2})++");

    /**
     * Matches a word of lowercased text. In writing systems without case, which often have no spaces either, each
     * letter counts as a word.
     */
    private static final Pattern WORD = Pattern.compile("(?:-(?=\\d))?[\\p{Ll}\\p{M}\\p{N}]+|[\\p{L}\\p{So}]");

    private static final Pattern ID_OR_TIME = Pattern.compile("""
        (?x) \\p{XDigit}{8}(?:-\\p{XDigit}{4}){3}-\\p{XDigit}{12} | \\b0x\\p{XDigit}{8,}
        | (?<![\\p{Alnum}.]) (?=\\d*[a-f]) (?=[a-f]*\\d) \\p{XDigit}{6,}\\b
        | \\d\\d:\\d\\d:\\d\\d(?:[.,]\\d+)? | \\b\\d+(?:\\.\\d+)?\\ ?(?:ms|s)\\b
        """);

    /**
     * Minimum words that must remain for ids and times to be removed. Fewer words are probably just a label, and the id
     * or time is the actual result.
     */
    private static final int MIN_MESSAGE_WORDS = 3;

    private ResultTemplate() {}

    /**
     * Returns a result's template, or the stripped result if the template would be empty.
     *
     * @param arguments the tool call's arguments, as JSON
     */
    static String of(String result, String arguments) {
        List<String> echoes = values(arguments).map(ResultTemplate::words).toList();
        String text = start(result);
        String message = without(echoes, words(ID_OR_TIME.matcher(text).replaceAll(" ")));
        String rest = message.chars().filter(c -> c == ' ').count() >= MIN_MESSAGE_WORDS
                ? message
                : without(echoes, words(text));
        return rest.isEmpty() ? result.strip() : rest + result.substring(text.length());
    }

    private static String without(List<String> echoes, String words) {
        StringBuilder rest = new StringBuilder();
        int from = 0;
        while (from < words.length()) {
            int echoed = echoLength(echoes, words, from);
            int end = words.indexOf(' ', from + Math.max(0, echoed - 1)) + 1;
            if (echoed == 0) {
                rest.append(words, from, end);
            }
            from = end;
        }
        return rest.toString();
    }

    private static int echoLength(List<String> echoes, String words, int from) {
        int longest = 0;
        for (String echo : echoes) {
            int mismatch = CharBuffer.wrap(echo).mismatch(CharBuffer.wrap(words, from, words.length()));
            int common = mismatch < 0 ? echo.length() : mismatch;
            if (common == echo.length() || common >= MIN_PARTIAL_ECHO) {
                longest = Math.max(longest, common);
            }
        }
        return longest;
    }

    /** Returns the words in lower case, each followed by a space. */
    private static String words(String text) {
        return WORD.matcher(ESCAPE.matcher(start(text))
                        .replaceAll(escape -> Matcher.quoteReplacement(unescaped(escape)))
                        .toLowerCase(Locale.ROOT))
                .results()
                .map(word -> word.group() + " ")
                .collect(Collectors.joining());
    }

    private static String unescaped(MatchResult escape) {
        if (escape.group(1) != null) {
            return Character.toString(Integer.parseInt(escape.group(1), 16));
        }
        return escape.group().startsWith("%") ? URLDecoder.decode(escape.group(), StandardCharsets.UTF_8) : " ";
    }

    private static String start(String text) {
        return text.substring(0, Math.min(text.length(), MAX_CHARACTERS));
    }

    private static Stream<String> values(String arguments) {
        return Json.tryParse(arguments).map(ResultTemplate::leaves).orElseGet(() -> Stream.of(arguments));
    }

    private static Stream<String> leaves(JsonNode node) {
        if (node.isIntegralNumber()) {
            // A parameter of type float receives it with a fraction.
            return Stream.of(node.asText(), node.asText() + ".0");
        }
        return node.isContainerNode() ? Json.elements(node).flatMap(ResultTemplate::leaves) : Stream.of(node.asText());
    }
}
