package org.waggle.executor.score.reward.math;

import com.google.re2j.Pattern;
import java.util.List;
import java.util.Set;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Problem;
import org.waggle.common.spi.CompletionVerifier;
import org.waggle.common.spi.Verifier.UnfinishedReasoning;
import org.waggle.executor.score.reward.answer.AcceptedAnswers;
import org.waggle.executor.score.reward.answer.FinalAnswer;

/**
 * Scores 1 if the completion's final answer is mathematically equivalent to the ground truth, else 0. Supports numbers,
 * fractions, percentages, expressions with variables, tuples, sets, intervals, matrices, equations, inequalities and
 * words, in LaTeX or plain text. Values are compared exactly, but a decimal with six or more places matches a value
 * that rounds to it.
 */
@Doc("Returns 1 if the final answer, in LaTeX or plain text, is mathematically equivalent to the ground"
        + " truth, else 0.")
public record MathAnswer(
        @Default("zero") @Doc(UnfinishedReasoning.DOC) UnfinishedReasoning unfinishedReasoning)
        implements CompletionVerifier {
    private static final Pattern PAIR = Pattern.compile("[0-9]{1,30},[0-9]{1,30}");

    @Override
    public Set<String> neededColumns(Set<String> columns) {
        return Set.of("answer");
    }

    @Override
    public double verify(Problem problem, Completion completion) {
        List<String> answers = FinalAnswer.readings(FinalAnswer.of(completion), problem);
        boolean isRight = AcceptedAnswers.of(problem.answerFor("math")).stream()
                .flatMap(accepted -> FinalAnswer.readingsOfGroundTruth(accepted, problem).stream())
                .anyMatch(reference -> answers.stream()
                        .anyMatch(answer -> matches(reference, answer)
                                && Sequences.agree(reference, answer, FinalAnswer.question(problem))));
        return isRight ? 1 : 0;
    }

    /** Returns whether two ground truths are the same value, such as {@code 1/2} and {@code 0.5}. */
    public static boolean areEqual(String one, String other, Problem problem) {
        return FinalAnswer.readingsOfGroundTruth(one, problem).stream()
                .anyMatch(reference -> FinalAnswer.readingsOfGroundTruth(other, problem).stream()
                        .anyMatch(answer -> matches(reference, answer)));
    }

    /** Returns whether a text's final answer equals a ground truth, both {@link FinalAnswer#normalized normalized}. */
    public static boolean matches(String reference, String text) {
        String answer = ChoiceLetter.is(reference) ? ChoiceLetter.narrowed(text) : text;
        return isVerbatim(reference, answer)
                || (!areTurned(reference, answer)
                        && Equivalence.agree(AnswerFinder.find(reference), AnswerFinder.find(answer))
                        && !Measures.conflict(reference, answer));
    }

    /**
     * Detects swapped pairs such as {@code 2,5} and {@code 5,2}, which are equal as lists but not with a decimal comma.
     */
    private static boolean areTurned(String reference, String answer) {
        int comma = reference.indexOf(',');
        return PAIR.matches(reference)
                && PAIR.matches(answer)
                && !answer.equals(reference)
                && answer.equals(reference.substring(comma + 1) + "," + reference.substring(0, comma));
    }

    /** Returns whether two texts are identical, ignoring whitespace and an enclosing box. */
    private static boolean isVerbatim(String reference, String answer) {
        String wanted = withoutBlanks(Boxes.only(reference).orElse(reference));
        return !wanted.isEmpty()
                && wanted.equals(withoutBlanks(Boxes.only(answer).orElse(answer)));
    }

    /** Removes whitespace, except between digits: {@code 3 1/2} isn't {@code 31/2}. */
    private static String withoutBlanks(String text) {
        StringBuilder plain = new StringBuilder();
        boolean isBlankBefore = false;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (Character.isWhitespace(c)) {
                isBlankBefore = true;
                continue;
            }
            boolean isBehindDigit = !plain.isEmpty() && Character.isDigit(plain.charAt(plain.length() - 1));
            plain.append(isBlankBefore && isBehindDigit && Character.isDigit(c) ? " " : "")
                    .append(c);
            isBlankBefore = false;
        }
        return plain.toString();
    }
}
