package org.waggle.executor.score.reward.math;

import static java.util.Objects.requireNonNull;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.waggle.executor.score.reward.answer.Exclusions;

/**
 * Filters out side remarks that accompany an answer: {@code 18, not 20}, {@code 36 eggs (3 dozen)}, {@code 5/6 ≈ 0.83}.
 */
final class Remarks {

    private static final Pattern PARENTHESIS = Pattern.compile("\\s\\(([^()\\n]{1,200})\\)");

    /** Text, such as a unit, that may separate a result from a parenthetical remark. */
    private static final Pattern RESULT = Pattern.compile("[$*_.%°]*\\s+(?:[*_]*[A-Za-z./'’-]+[\\s*_]*){0,4}");

    /** A point such as {@code (1, 2)}. */
    private static final Pattern POINT = Pattern.compile("[^A-Za-z,]+(?:,[^A-Za-z,]+)+");

    private static final Pattern DECIMAL = Pattern.compile("[$*]*[0-9]*\\.[0-9]+[$*]*");

    /** An exact fraction before its decimal approximation. */
    private static final Pattern EXACT = Pattern.compile("(?:^|[^0-9.])[0-9]+ ?/ ?[0-9]+\\s*≈\\s*$");

    /**
     * Matches a result followed by its calculation in parentheses, as in {@code 18 (9 + 9)}, which is not a product.
     */
    private static final Pattern CHECKED = Pattern.compile("(-?[0-9][0-9.,]*)\\s+\\(([0-9.,\\s+*/×÷=-]{3,100})\\)");

    private static final int LONGEST = 40;

    private Remarks() {}

    /** Returns the candidates that are not side remarks. */
    static List<Candidate> without(String text, List<Candidate> candidates) {
        List<Candidate> ordered = candidates.stream()
                .sorted(Comparator.comparingInt(Candidate::start))
                .toList();
        List<int[]> remarks = parentheses(text, ordered);
        List<Candidate> left = new ArrayList<>();
        int remark = 0;
        for (Candidate candidate : ordered) {
            while (remark < remarks.size() && remarks.get(remark)[1] <= candidate.start()) {
                remark++;
            }
            boolean isInside = remark < remarks.size() && remarks.get(remark)[0] <= candidate.start();
            if (!isInside
                    && !Exclusions.excludes(text, candidate.start(), candidate.end())
                    && !isRounded(text, candidate)) {
                left.add(candidate);
            }
        }
        return left;
    }

    /** Removes a parenthesized calculation that equals the preceding result, as in {@code 18 (9 + 9)}. */
    static String withoutCheck(String expression) {
        Matcher checked = CHECKED.matcher(expression);
        if (!checked.matches()) {
            return expression;
        }
        String result = requireNonNull(checked.group(1));
        boolean isSame = MathParser.parse(result)
                .flatMap(value -> MathParser.parse(requireNonNull(checked.group(2)))
                        .filter(calculated -> Equivalence.agree(value, calculated)))
                .isPresent();
        return isSame ? result : expression;
    }

    /** Returns the start and end indices of the parentheticals that directly follow a result. */
    private static List<int[]> parentheses(String text, List<Candidate> ordered) {
        List<int[]> remarks = new ArrayList<>();
        Matcher parenthesis = PARENTHESIS.matcher(text);
        int next = 0;
        int result = -1;
        while (parenthesis.find()) {
            int open = parenthesis.start(1) - 1;
            while (next < ordered.size() && ordered.get(next).start() < open) {
                int end = ordered.get(next).end();
                result = end <= open ? Math.max(result, end) : result;
                next++;
            }
            boolean isBehindResult =
                    result >= 0 && open - result <= LONGEST && RESULT.matches(text.substring(result, open));
            if (isBehindResult && !POINT.matches(requireNonNull(parenthesis.group(1)))) {
                remarks.add(new int[] {open, parenthesis.end()});
            }
        }
        return remarks;
    }

    private static boolean isRounded(String text, Candidate candidate) {
        return DECIMAL.matches(text.substring(candidate.start(), candidate.end()))
                && EXACT.matcher(before(text, candidate)).find();
    }

    private static String before(String text, Candidate candidate) {
        return text.substring(Math.max(0, candidate.start() - LONGEST), candidate.start());
    }
}
