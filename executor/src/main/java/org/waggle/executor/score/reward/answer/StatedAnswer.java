package org.waggle.executor.score.reward.answer;

import static java.util.Objects.requireNonNull;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;
import java.util.Optional;

/** Finds where an English text states its answer: in a box, on GSM8K's {@code ####} line, or after an announcement. */
public final class StatedAnswer {
    /** Matches a closed LaTeX box, whose content is group 1. */
    public static final Pattern BOX = Pattern.compile("\\\\boxed\\{((?:[^{}]|\\{(?:[^{}]|\\{[^{}]*})*})*)}");

    private static final Pattern MARKED = Pattern.compile("(?m)^[ \\t]*####[^\\pL\\n]*[0-9][^\\pL\\n]*$");
    private static final String ANSWER = "answer";

    /** Matches announcements such as {@code answer is}, but not {@code To answer this, we add …}. */
    private static final Pattern ANNOUNCED = Pattern.compile("(?is)^answers?(?:"
            + "(?:\\s+(?:to|of|for)\\b[^.\\n]{0,100}?)?\\s+(?:is|are|(?:will|would|should|must) be|equals)\\b"
            + "|[\\s*_]*[:=]|[*#_ ]*\\n)");

    private static final Pattern FINAL = Pattern.compile("(?is)^answer[^.]{0,100}? is\\b");

    /** Matches the first sentence of a text, as group 1. */
    private static final Pattern SENTENCE = Pattern.compile("^[\\s:*_]*([^\\n]*?)(?:\\.\\s|\\n|$)");

    /** Matches words before a number, which begin a worked solution, as in {@code Answer: First, we add 7 and 3}. */
    private static final Pattern WORKED = Pattern.compile("^\\pL{2,}[^0-9]* \\pL{2,}[^0-9]*[0-9]");

    /** Matches numbered steps, whose first number is no answer. */
    private static final Pattern STEPS = Pattern.compile("^[\\s:*_]*1[.)] [^\\n]+\\n\\s*2[.)] ");

    /** Matches the end of a calculation that breaks off, as in {@code 7 + 3 =}. */
    private static final Pattern BROKEN =
            Pattern.compile("(?:=|[0-9)](?: ?[+×÷]| [-*/]| ?\\\\(?:times|cdot|div)))\\s*$");

    private static final int LONGEST = 150;
    private static final int LIMIT = 50;

    private StatedAnswer() {}

    /** Returns whether a text ends in the middle of a calculation. */
    static boolean breaksOff(String text) {
        return BROKEN.matcher(text.substring(Math.max(0, text.length() - LONGEST)))
                .find();
    }

    /** The part of a text that states its answer, by the indices of its characters. */
    public record Span(int start, int end) {}

    /** Returns a text's last statement; empty if it states no answer. */
    public static Optional<Span> last(String text) {
        return last(BOX, text).or(() -> last(MARKED, text)).or(() -> announced(text));
    }

    private static Optional<Span> last(Pattern statement, String text) {
        Optional<Span> last = Optional.empty();
        for (Matcher found = statement.matcher(text); found.find(); ) {
            last = Optional.of(new Span(found.start(), found.end()));
        }
        return last;
    }

    private static Optional<Span> announced(String text) {
        int from = endOfAnnouncement(text);
        Matcher sentence = SENTENCE.matcher(from < 0 ? "" : text.substring(from));
        String stated = sentence.find() ? requireNonNull(sentence.group(1)) : "";
        return stated.isEmpty() || breaksOff(stated) || WORKED.matcher(stated).find()
                ? Optional.empty()
                : Optional.of(new Span(from, from + sentence.end(1)));
    }

    /**
     * Returns the end index of the last phrase such as "the answer is", or -1 if there is none, or numbered steps
     * follow it.
     */
    public static int endOfAnnouncement(String text) {
        int from = text.length();
        for (int i = 0; i < LIMIT; i++) {
            from = lastAnswer(text, from - 1);
            if (from < 0) {
                return -1;
            }
            int end = announced(text, from);
            if (end >= 0) {
                return STEPS.matcher(text.substring(end)).find() ? -1 : end;
            }
        }
        return -1;
    }

    private static int lastAnswer(String text, int from) {
        int at = from;
        while (at >= 0 && !text.regionMatches(true, at, ANSWER, 0, ANSWER.length())) {
            at--;
        }
        return at;
    }

    /** Returns the end index of the announcement that starts at {@code at}, or -1. */
    private static int announced(String text, int at) {
        String window = text.substring(at, Math.min(text.length(), at + LONGEST));
        boolean isFinal = text.regionMatches(true, at - 6, "final ", 0, 6);
        Matcher matcher = ANNOUNCED.matcher(window);
        if (matcher.find()) {
            return at + matcher.end();
        }
        Matcher finalAnswer = FINAL.matcher(window);
        return isFinal && finalAnswer.find() ? at + finalAnswer.end() : -1;
    }
}
