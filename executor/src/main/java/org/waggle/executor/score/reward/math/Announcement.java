package org.waggle.executor.score.reward.math;

import static java.util.Objects.requireNonNull;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;
import java.util.List;
import java.util.Optional;
import org.waggle.executor.score.reward.answer.StatedAnswer;

/** Extracts an answer introduced by an announcement, as in {@code The answer is 5, since …}. */
final class Announcement {
    /** Matches the filler allowed between a phrase such as "the answer is" and the answer itself. */
    private static final Pattern DIRECT = Pattern.compile("(?i)[\\s:*_#\"'(]*"
            + "(?:(?:is|are|about|approximately|exactly|simply|just|equal to|therefore|thus|[a-z]\\s*=)[\\s:*_(]*)*");

    private static final Pattern LINE = Pattern.compile("^[\\s:*_\"']*([^\\n]*?)[\\s.!*_\"']*(?:\\n|$)");

    /** Matches a calculation that continues after a number. */
    private static final Pattern CONTINUED = Pattern.compile("^\\s*(?:=|[-+*/×÷x]\\s*\\\\?[$(]?\\s*[0-9])");

    /** Maximum number of characters between the announcement and the answer. */
    private static final int FARTHEST = 100;

    private static final int LONGEST = 150;

    private Announcement() {}

    /** Returns the first answer after the last phrase such as "the answer is". */
    static Optional<MathExpression> in(String text, List<Candidate> candidates) {
        int end = StatedAnswer.endOfAnnouncement(text);
        return end < 0
                ? Optional.empty()
                : AnswerFinder.bare(line(text, end)).or(() -> following(text, end, candidates));
    }

    /**
     * Extracts a non-numeric answer: the line of text after the last phrase such as "the answer is", or else the whole
     * text.
     */
    static String words(String text) {
        int end = StatedAnswer.endOfAnnouncement(text);
        String announced = end < 0 ? "" : line(text, end);
        return announced.isEmpty() ? Latex.withoutStop(text) : announced;
    }

    /** Returns the line that starts at an index, without surrounding punctuation or Markdown emphasis. */
    private static String line(String text, int from) {
        Matcher line = LINE.matcher(text.substring(from, Math.min(text.length(), from + 2 * LONGEST)));
        return line.find() ? requireNonNull(line.group(1)) : "";
    }

    /**
     * Parses the first number or formula after a phrase such as "the answer is", which ends at {@code end}. It counts
     * only if it follows the phrase directly, or if no later line has a candidate. This skips {@code Answer: First, we
     * …}, which introduces a worked solution whose answer comes at the end.
     */
    private static Optional<MathExpression> following(String text, int end, List<Candidate> candidates) {
        List<Candidate> near = candidates.stream()
                .filter(candidate -> candidate.start() >= end && !isContinued(text, candidate))
                .toList();
        Optional<Candidate> first = near.stream().min(Candidate.FIRST).filter(one -> one.start() - end <= FARTHEST);
        if (first.isEmpty()) {
            return Optional.empty();
        }
        int line = text.indexOf('\n', first.get().start());
        boolean isDirect = DIRECT.matches(text.substring(end, first.get().start()));
        boolean isLast = line < 0 || near.stream().allMatch(candidate -> candidate.start() < line);
        return isDirect || isLast ? Parts.first(text, near) : Optional.empty();
    }

    private static boolean isContinued(String text, Candidate candidate) {
        int end = candidate.end();
        return CONTINUED
                .matcher(text.substring(end, Math.min(text.length(), end + 12)))
                .find();
    }
}
