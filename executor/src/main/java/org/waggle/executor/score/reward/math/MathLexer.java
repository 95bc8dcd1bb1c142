package org.waggle.executor.score.reward.math;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Splits LaTeX or plain-text math into tokens: numbers, commands, letters and operators. */
final class MathLexer {
    private static final String THOUSANDS =
            "[1-9][0-9]{0,2}(?:(?:,(?:\\\\!\\s*+)?+|\\{,}|\\\\,|\\\\!|[ ~])[0-9]{3})++(?![0-9])";

    private static final Pattern TOKEN = Pattern.compile("""
            (?<clock>[0-9]{1,2}:[0-5][0-9](?![0-9:]))\
            |(?<thousands>%s(?:\\.[0-9]++)?+)\
            |(?<number>(?:[0-9]++(?:\\.[0-9]*+)?+|\\.[0-9]++)(?:[eE][+-]?[0-9]++)?+)\
            |(?<text>\\\\(?:text|textbf|textnormal|textit|textrm|mathrm|mathbf|mathit|mbox|operatorname)\\s*+\\{[^{}]*+})\
            |(?<environment>\\\\(?:begin|end)\\s*+\\{[a-zA-Z]++\\*?+})\
            |\\\\[a-zA-Z]++|\\\\.|\\*\\*|<=|>=|!=|\\S""".formatted(THOUSANDS), Pattern.DOTALL);

    /** Markup to ignore: sizing, spacing, fonts, dollar signs and degree signs. */
    private static final Pattern DECORATION = Pattern.compile(
            "\\\\(?:left|right|[bB]igg?[lr]?|displaystyle|textstyle|bf|rm|limits|quad|qquad|hspace\\*?\\{[^}]*})(?![a-zA-Z])"
                    + "|(?<!\\\\)\\\\[!;:,> ](?!\\s*[0-9]{3})|[~$]|\\\\\\$"
                    + "|(?:\\^\\s*\\{?\\s*\\\\circ\\s*}?|°|\\\\degree(?![a-zA-Z]))"
                    + "(?:\\s*(?:[CF](?![a-zA-Z])|\\\\(?:text|mathrm)\\{\\s*[CF]\\s*}))?");

    private static final Map<String, String> SAME = Map.ofEntries(
            Map.entry("\\dfrac", "\\frac"),
            Map.entry("\\tfrac", "\\frac"),
            Map.entry("\\cfrac", "\\frac"),
            Map.entry("\\cdot", "*"),
            Map.entry("\\times", "*"),
            Map.entry("×", "*"),
            Map.entry("·", "*"),
            Map.entry("\\div", "/"),
            Map.entry("÷", "/"),
            Map.entry("**", "^"),
            Map.entry("−", "-"),
            Map.entry("\\le", "≤"),
            Map.entry("\\leq", "≤"),
            Map.entry("\\leqslant", "≤"),
            Map.entry("<=", "≤"),
            Map.entry("\\ge", "≥"),
            Map.entry("\\geq", "≥"),
            Map.entry("\\geqslant", "≥"),
            Map.entry(">=", "≥"),
            Map.entry("\\lt", "<"),
            Map.entry("\\gt", ">"),
            Map.entry("\\ne", "≠"),
            Map.entry("\\neq", "≠"),
            Map.entry("!=", "≠"),
            Map.entry("\\lbrace", "\\{"),
            Map.entry("\\rbrace", "\\}"),
            Map.entry("\\lvert", "|"),
            Map.entry("\\rvert", "|"),
            Map.entry("\\vert", "|"),
            Map.entry("\\%", "%"),
            Map.entry("π", "\\pi"),
            Map.entry("∞", "\\infty"),
            Map.entry("√", "\\sqrt"),
            Map.entry("±", "\\pm"),
            Map.entry("∪", "\\cup"),
            Map.entry("∈", "\\in"),
            Map.entry("∅", "\\emptyset"),
            Map.entry("\\varnothing", "\\emptyset"));

    private MathLexer() {}

    /** Tokenizes a text, removing thousands separators from numbers. */
    static List<String> tokens(String text) {
        List<String> tokens = new ArrayList<>();
        String plain = DECORATION.matcher(text).replaceAll(" ");
        Matcher matcher = TOKEN.matcher(plain);
        int depth = 0;
        while (matcher.find()) {
            String token = matcher.group();
            if (matcher.group("thousands") != null && (depth > 0 || isListed(plain, matcher))) {
                // Inside brackets or in a list of numbers, a comma separates values, not thousands.
                matcher.region(matcher.start() + leadingDigits(token), matcher.regionEnd());
                token = token.substring(0, leadingDigits(token));
            }
            depth += "([".contains(token) || token.equals("\\{") ? 1 : 0;
            depth -= ")]".contains(token) || token.equals("\\}") ? 1 : 0;
            if (!token.matches("\\\\[!;:,> ]")) {
                tokens.add(plain(token));
            }
        }
        return tokens;
    }

    /** Detects lists such as {@code 27,54,108} and {@code 108,135,54}, whose commas are not thousands separators. */
    private static boolean isListed(String text, Matcher matcher) {
        int end = matcher.end();
        return (matcher.start() > 0 && text.charAt(matcher.start() - 1) == ',')
                || (end + 1 < text.length() && text.charAt(end) == ',' && Character.isDigit(text.charAt(end + 1)));
    }

    private static int leadingDigits(String token) {
        int digits = 0;
        while (digits < token.length() && Character.isDigit(token.charAt(digits))) {
            digits++;
        }
        return digits;
    }

    private static String plain(String token) {
        if (Character.isDigit(token.charAt(0))) {
            return token.replaceAll("[^0-9.:eE+-]", "");
        }
        return SAME.getOrDefault(token, token);
    }
}
