package org.waggle.executor.score.reward;

import java.math.BigDecimal;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Problem;
import org.waggle.common.failure.Check;
import org.waggle.common.failure.RunException;
import org.waggle.common.message.Term;
import org.waggle.common.spi.CompletionVerifier;
import org.waggle.common.spi.Verifier.UnfinishedReasoning;
import org.waggle.executor.score.reward.answer.AcceptedAnswers;
import org.waggle.executor.score.reward.answer.Exclusions;
import org.waggle.executor.score.reward.answer.FinalAnswer;
import org.waggle.executor.score.reward.answer.StatedAnswer;
import org.waggle.executor.score.reward.math.MathAnswer;

/**
 * Compares the completion with the ground truth as numbers. Scores 1 within the tolerance, else 0 or, with partial
 * credit,
 *
 * <pre>r = 1 - min(|a - b|, 1) / 2 - min(|a - b| / (|b| + 1e-6), 1) / 2</pre>
 *
 * in [0, 1], for the prediction a and the ground truth b. Paper: "Reasoning or Memorization?" (arXiv:2507.10532),
 * continuous reward.
 *
 * <p>The score is 0 if no decimal number in the range of a double can be extracted, or if that number is denied, is
 * only a bound, or is part of a formula, a range or a list. With partial credit, which guides a model that cannot yet
 * write an answer, the last term of {@code 3+4} counts. Commas or spaces may separate thousands.
 */
@Doc("Compares the completion with the ground truth as decimal numbers. A completion without a number scores" + " 0.")
public record Numeric(
        @Default("0") @Doc("Maximum difference that counts as correct and scores 1, >= 0.")
        double tolerance,

        @Default("false")
        @Doc("Whether an incorrect number gets partial credit in [0, 1] by its absolute and relative error.")
        boolean partialCredit,

        @Default("last")
        @Doc(
                "Answer extraction: whole requires the completion to be a single number; last uses the number that it states as its answer, or else its last number.")
        Reading reading,

        @Default("zero") @Doc(UnfinishedReasoning.DOC) UnfinishedReasoning unfinishedReasoning)
        implements CompletionVerifier {
    /** How the number is extracted from a completion. */
    public enum Reading {
        WHOLE,
        LAST
    }

    private static final String BOX = "\\boxed{";

    private static final String SIGN = "(?:(?<![\\p{L}\\p{N})%])[+-])?";

    private static final Pattern NUMBER = Pattern.compile(SIGN
            + "([1-9][0-9]{0,2}([, ][0-9]{3})+(?![0-9])(\\.[0-9]*)?|[0-9]+\\.?[0-9]*|\\.[0-9]+)([eE][+-]?[0-9]{1,4})?");

    /**
     * A number up to its decimal comma, as in {@code 3,5} or {@code 0,125}, but not in {@code 3,500} or {@code 3,5,7}.
     */
    private static final Pattern DECIMAL_COMMA = Pattern.compile(
            "(?<![0-9,.])([0-9]++),(?=(?:[0-9]{1,2}|[0-9]{4,20}|(?<=(?<![0-9])0,)[0-9]{3})(?!,?[0-9]))");

    /** A minus sign before a currency symbol. */
    private static final Pattern BEFORE_CURRENCY = Pattern.compile("(?<![\\p{L}\\p{N})%])-([$€£¥₹])(?=[0-9.])");

    /** LaTeX's separators of thousands. */
    private static final Pattern LATEX_COMMA = Pattern.compile("(?<=[0-9])(?:\\{,}|,\\\\!|\\\\,)(?=[0-9]{3})");

    /** What precedes the digits of an operand, or of the end of a range or a list. {@code 1/2 or 0.5} only restates. */
    private static final Pattern AFTER_PART = Pattern.compile("(?i)(?:"
            + "(?:[/^√]|}\\{|sqrt|\\\\(?:log|ln|sin|cos|tan)|\\b(?:minus|negative))[ ({-]*"
            + "|(?:[0-9)}%]|\\b[nxyz]) ?(?:[-–+×÷·]|\\\\(?:times|cdot|div|pm)) ?|[a-z]-|[0-9)](?: \\* |\\*\\*?| x |:)"
            + "|(?<![/0-9.])[0-9][0-9.]*,? (?:or|(?:or )?(?:maybe|perhaps|possibly)) -?"
            + "|(?<![0-9.,]|(?:(?:rose|grew|fell|went|dropped|crease[sd]) from|round[a-z]{0,3}) [$€£¥₹]?)[0-9][0-9.,]* to -?"
            + "|between \\S+ and -?|[0-9], ?-?[0-9.]+(?:, ?|,? and )-?"
            + ")[$€£¥₹]?\\z");

    /** What follows the first factor or term of a formula. */
    private static final Pattern BEFORE_PART = Pattern.compile(" ?(?:[π√]|\\\\?(?:pi|sqrt)\\b|[-+*^] ?[a-z]\\b)");

    /** The number of characters in which {@link #AFTER_PART} is sought. */
    private static final int CONTEXT = 40;

    /** The numbers of a statement that are tried, since each try parses the reply. */
    private static final int MAX_STATED = 8;

    public Numeric {
        Check.that(tolerance >= 0 && Double.isFinite(tolerance), "tolerance", tolerance, "must be >= 0 and finite");
    }

    @Override
    public Set<String> neededColumns(Set<String> columns) {
        return Set.of("answer");
    }

    @Override
    public void validate(Problem problem) {
        groundTruths(problem);
    }

    private static List<BigDecimal> groundTruths(Problem problem) {
        return AcceptedAnswers.of(problem.answer()).stream()
                .flatMap(answer -> FinalAnswer.readingsOfGroundTruth(answer, problem).stream()
                        .map(read -> parse(read)
                                .orElseThrow(() -> RunException.input(
                                        "Invalid answer: '%s'%s (must be a decimal number: the reward numeric compares numbers)",
                                        answer, Term.OF_PROBLEM.of(problem.id())))))
                .toList();
    }

    @Override
    public double verify(Problem problem, Completion completion) {
        List<BigDecimal> answers = groundTruths(problem);
        return FinalAnswer.readings(FinalAnswer.of(completion), problem).stream()
                .flatMap(text -> parse(reading == Reading.WHOLE ? text : last(text)).stream())
                .flatMapToDouble(guess -> answers.stream().mapToDouble(answer -> score(guess, answer)))
                .max()
                .orElse(0);
    }

    private double score(BigDecimal guess, BigDecimal answer) {
        double distance = guess.subtract(answer).abs().doubleValue();
        double size = Math.abs(answer.doubleValue());
        if (distance <= tolerance) {
            return 1;
        }
        return partialCredit ? 1 - Math.min(distance, 1) / 2 - Math.min(distance / (size + 1e-6), 1) / 2 : 0;
    }

    /** Returns the number that a text states as its answer, as {@code math} reads it, or else its last number. */
    private String last(String text) {
        String pointed =
                DECIMAL_COMMA.matcher(LATEX_COMMA.matcher(text).replaceAll("")).replaceAll("$1.");
        String signed = BEFORE_CURRENCY.matcher(pointed).replaceAll("$1-");
        List<String> stated = StatedAnswer.last(signed).stream()
                .flatMap(span ->
                        NUMBER.matcher(signed).region(span.start(), span.end()).results())
                .flatMap(number -> parse(number.group()).stream())
                .map(BigDecimal::toPlainString)
                .limit(MAX_STATED)
                .toList();
        return stated.isEmpty()
                ? lastNumber(signed)
                : Stream.concat(stated.stream(), parse(lastNumber(signed)).map(BigDecimal::toPlainString).stream())
                        .filter(number -> MathAnswer.matches(number, signed))
                        .findFirst()
                        .orElse("");
    }

    private String lastNumber(String signed) {
        return NUMBER.matcher(signed)
                .results()
                .reduce((earlier, later) -> later)
                .filter(number -> !isExcluded(signed, number))
                .filter(number ->
                        !isPart(signed, number) || (partialCredit && signed.startsWith("+", number.start() - 1)))
                .map(MatchResult::group)
                .orElse("");
    }

    /** Only a number's neighbors count, since the rest of its line may be work, a restatement or no language at all. */
    private static boolean isPart(String text, MatchResult number) {
        int digits = number.start() + ("+-".indexOf(text.charAt(number.start())) < 0 ? 0 : 1);
        return AFTER_PART
                        .matcher(text.substring(Math.max(0, digits - CONTEXT), digits))
                        .find()
                || BEFORE_PART.matcher(text).region(number.end(), text.length()).lookingAt();
    }

    private static boolean isExcluded(String text, MatchResult number) {
        return text.startsWith(BOX, number.start() - BOX.length())
                ? Exclusions.excludesBox(text, number.start(), number.end())
                : Exclusions.excludes(text, number.start(), number.end());
    }

    private static Optional<BigDecimal> parse(String number) {
        if (!NUMBER.matcher(number).matches()) {
            return Optional.empty();
        }
        BigDecimal value = new BigDecimal(number.replaceAll("[, ]", ""));
        return Optional.of(value).filter(it -> Double.isFinite(it.doubleValue()));
    }
}
