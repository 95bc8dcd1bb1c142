package org.waggle.executor.score.reward.math;

import com.google.re2j.Pattern;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Finds LaTeX formulas delimited by {@code $}, {@code $$}, {@code \(} and {@code \)}, or {@code \[} and {@code \]}.
 *
 * <p>Two dollar signs may also be two prices. One before a number marks a price if words other than a unit precede the
 * next dollar sign, or if that sign has a space before it or a digit after it (pandoc's {@code tex_math_dollars} rule).
 * An escaped dollar sign is always currency.
 */
final class Formulas {
    private static final Pattern PRICE = Pattern.compile("[0-9.][0-9.,]*.*");

    /** A number with a unit, which is allowed between dollar signs. */
    private static final Pattern QUANTITY = Pattern.compile("-?[0-9][0-9.,]*\\s*[A-Za-z]+(?:\\s[A-Za-z]+)?\\.?");

    /** LaTeX characters that never occur in a price. */
    private static final Pattern MARKUP = Pattern.compile("[\\\\^_{}]");

    /** Text that starts with whitespace or punctuation, and so probably separates two formulas or prices. */
    private static final Pattern BETWEEN = Pattern.compile("(?s)[\\s,.;:)!?].*");

    private final String text;
    private final List<Candidate> found = new ArrayList<>();
    private boolean isBracketOpen = true;
    private boolean isParenthesisOpen = true;

    private Formulas(String text) {
        this.text = text;
    }

    /** Returns all formulas in a text, in order. */
    static List<Candidate> in(String text) {
        Formulas formulas = new Formulas(text);
        int at = 0;
        while (at < text.length()) {
            at = formulas.after(at);
        }
        return formulas.found;
    }

    /** Records any formula that starts at an index, and returns the next index to scan. */
    private int after(int at) {
        char c = text.charAt(at);
        if (c == '\\' && text.startsWith("\\[", at) && isBracketOpen) {
            int close = text.indexOf("\\]", at + 2);
            isBracketOpen = close >= 0;
            return close < 0 ? at + 2 : add(at, 2, close, 2);
        }
        if (c == '\\' && text.startsWith("\\(", at) && isParenthesisOpen) {
            int close = text.indexOf("\\)", at + 2);
            isParenthesisOpen = close >= 0;
            return close < 0 ? at + 2 : add(at, 2, close, 2);
        }
        if (c != '$') {
            return at + (c == '\\' ? 2 : 1);
        }
        return text.startsWith("$$", at) ? afterTwoDollars(at) : afterDollar(at);
    }

    private int afterTwoDollars(int at) {
        int close = nextDollar(at + 2, false);
        return close >= 0 && text.startsWith("$$", close) ? add(at, 2, close, 2) : at + 2;
    }

    private int afterDollar(int at) {
        int close = nextDollar(at + 1, true);
        return close < 0 || !isFormula(at, close) ? at + 1 : add(at, 1, close, 1);
    }

    private int nextDollar(int from, boolean isOneLine) {
        for (int i = from; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == '$') {
                return i;
            }
            if (c == '\n' && isOneLine) {
                return -1;
            }
            i += c == '\\' ? 1 : 0;
        }
        return -1;
    }

    private boolean isFormula(int open, int close) {
        String inside = text.substring(open + 1, close);
        if (inside.isBlank()) {
            return false;
        }
        boolean isBehindDigit = open > 0 && Character.isDigit(text.charAt(open - 1));
        if (isBehindDigit || BETWEEN.matches(inside)) {
            return !Prose.isIn(inside) && !(isBehindDigit && BETWEEN.matches(inside));
        }
        if (!PRICE.matches(inside)) {
            return true;
        }
        if (MARKUP.matcher(inside).find() && !Character.isWhitespace(inside.charAt(inside.length() - 1))) {
            return true;
        }
        boolean isDigitBehind = close + 1 < text.length() && Character.isDigit(text.charAt(close + 1));
        boolean isSpaceBefore = Character.isWhitespace(inside.charAt(inside.length() - 1));
        return !isDigitBehind && !isSpaceBefore && (!Prose.isIn(inside) || QUANTITY.matches(inside));
    }

    private int add(int open, int opening, int close, int closing) {
        String latex = text.substring(open + opening, close);
        int end = close + closing;
        if (Latex.isUnit(latex)) {
            return end;
        }
        found.add(new Candidate(open, end, () -> Optional.of(Suffix.applied(Latex.read(latex), text, end))));
        return end;
    }
}
