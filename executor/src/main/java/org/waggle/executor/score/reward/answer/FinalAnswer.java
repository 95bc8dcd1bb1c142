package org.waggle.executor.score.reward.answer;

import java.math.BigDecimal;
import java.math.MathContext;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Reasoning;
import org.waggle.common.data.StopReason;

/** The part of a completion or ground truth that holds its answer, for the verifiers that compare the two. */
public final class FinalAnswer {
    /** Maximum number of characters to search. */
    private static final int LONGEST = 10_000;

    private static final Pattern DOUBLE = Pattern.compile("-?[0-9]{1,14}\\.[0-9]{1,24}");

    /** The digits of a double that a few operations leave intact. */
    private static final MathContext RELIABLE = new MathContext(14);

    private FinalAnswer() {}

    /** Returns the content of a reply's last answer tag, or else the reply, without surrounding whitespace. */
    public static String tagged(String reply) {
        return AnswerTag.last(reply).orElse(reply).strip();
    }

    /** As {@link #tagged}, for a ground truth. That may be a whole solution, which may even end with its reasoning. */
    public static String ofGroundTruth(String groundTruth) {
        String reply = Reasoning.reply("", groundTruth);
        return tagged(reply.isBlank() ? groundTruth : reply);
    }

    /**
     * Returns the {@link #normalized} text in which a reply's answer is to be found. Of a reply that was cut off, that
     * is only an answer that it stated, and otherwise empty: its last number is just where it happened to be cut. A
     * single word or number is a statement, since the token limit may be set to the length of the answers.
     *
     * @param reply a completion without its reasoning
     */
    public static String of(Completion reply) {
        String text = normalized(tagged(reply.text()));
        boolean isCut = reply.stop() == StopReason.LENGTH || StatedAnswer.breaksOff(text);
        boolean isStatement =
                AnswerTag.last(reply.text()).isPresent() || text.chars().noneMatch(Character::isWhitespace);
        return isCut && !isStatement
                ? StatedAnswer.last(text)
                        .map(statement -> text.substring(0, statement.end()))
                        .orElse("")
                : text;
    }

    /**
     * Writes a text's digits, signs and numbers in one way, and the words around them in English. Of a long text, only
     * 10,000 characters are kept: those around its last LaTeX box, or else the last ones.
     */
    public static String normalized(String text) {
        return Translation.inEnglish(WrittenNumbers.inDigits(Characters.inAscii(end(text))))
                .strip();
    }

    /**
     * Returns a normalized answer, followed by its other reading if it has a number such as {@code 70.000}. A number
     * word stays one if the ground truth has no digit, since it may be that word.
     */
    public static List<String> readings(String text, Problem problem) {
        String answer = problem.answer().chars().anyMatch(Character::isDigit) ? NumberWords.inDigits(text) : text;
        String question = question(problem);
        return Stream.concat(
                        WrittenNumbers.readings(answer, WrittenNumbers.POINTED, question).stream(),
                        WrittenNumbers.withDecimalComma(answer, question).stream())
                .distinct()
                .toList();
    }

    /**
     * As {@link #readings}, for a ground truth. Its {@code 1.125} is a decimal, but its {@code 1.200} need not be. A
     * computed {@code 3.3000000000000003} is also {@code 3.3}.
     */
    public static List<String> readingsOfGroundTruth(String groundTruth, Problem problem) {
        String answer = normalized(ofGroundTruth(groundTruth));
        if (DOUBLE.matcher(answer).matches() && new BigDecimal(answer).precision() > RELIABLE.getPrecision() + 1) {
            return List.of(
                    answer,
                    new BigDecimal(answer).round(RELIABLE).stripTrailingZeros().toPlainString());
        }
        return WrittenNumbers.readings(answer, WrittenNumbers.POINTED_AND_ROUND, question(problem));
    }

    /** Returns the text of a problem's prompt or conversation. */
    public static String question(Problem problem) {
        return problem.prompt() + problem.chat().json();
    }

    private static String end(String text) {
        if (text.length() <= LONGEST) {
            return text;
        }
        int box = Math.max(text.lastIndexOf("\\boxed{"), text.lastIndexOf("\\fbox{"));
        int from = box < 0 ? text.length() - LONGEST : Math.max(0, box - LONGEST / 2);
        int line = text.indexOf('\n', from);
        int start = line >= 0 && line < from + LONGEST / 4 ? line : from;
        return text.substring(start, Math.min(text.length(), start + LONGEST));
    }
}
