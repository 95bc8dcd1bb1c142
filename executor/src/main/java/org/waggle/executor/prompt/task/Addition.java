package org.waggle.executor.prompt.task;

import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.LabelledReply;
import org.waggle.common.data.Preference;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Rejection;
import org.waggle.common.data.Seed;
import org.waggle.common.data.Split;
import org.waggle.common.data.Verdict;
import org.waggle.common.failure.Check;
import org.waggle.common.spi.Task;

/**
 * Integer addition: the answer to {@code 47+35=} is {@code 82}. Operand pairs are uniform within the bounds.
 *
 * <p>The held-out problems are the first entries of a fixed permutation of all pairs. Training problems are sampled
 * independently, so they may repeat. A pair that is held out, in either operand order, is resampled.
 *
 * <p>Noisy demonstrations cap the accuracy of SFT at 1 − noise at temperature 1, while rewards use the true sum. RL can
 * then quickly surpass its teacher, whereas stopping clean SFT early leaves a model that cannot add, and so gets sparse
 * rewards.
 */
@Doc("Synthetic integer addition, such as 47+35=. Training problems may repeat but never overlap the"
        + " held-out set.")
public record Addition(
        @Default("0") @Doc("Minimum operand, >= 0.") long minOperand,

        @Default("9") @Doc("Maximum operand, <= 999999999.") long maxOperand,

        @Default("18") @Doc("Maximum sum, <= 999999999.") long maxSum,

        @Default("\"What is {a} + {b}? Answer with the number only.\"")
        @Doc("Prompt template with the placeholders {a} and {b}, such as {a}+{b}=.")
        String prompt,

        @Default("20")
        @Doc("Size of the held-out set, less than half of all operand pairs. The set does not depend on the seed.")
        long heldOut,

        @Default("0") @Doc("Label noise for SFT: probability that one digit of an answer is wrong, in [0, 1].")
        double demonstrationNoise)
        implements Task {
    private static final long LARGEST = 999_999_999;
    private static final Pattern ID = Pattern.compile("(\\d{1,9})\\+(\\d{1,9})");
    private static final Seed HELD_OUT_KEY = new Seed(0).at("addition").at("held-out");

    /** Validates that the operand range leaves problems to train on after the held-out problems are removed. */
    public Addition {
        Check.that(minOperand >= 0, "min-operand", minOperand, "must be >= 0");
        Check.that(
                maxOperand >= minOperand && maxOperand <= LARGEST,
                "max-operand",
                maxOperand,
                "must be from min-operand " + minOperand + " to " + LARGEST);
        Check.that(
                maxSum >= 2 * minOperand && maxSum <= LARGEST,
                "max-sum",
                maxSum,
                "must be from twice min-operand " + minOperand + " to " + LARGEST);
        PromptTemplate.check(prompt, "a", "b");
        long count = new OperandPairs(minOperand, maxOperand, maxSum).count();
        Check.that(
                heldOut >= 0 && heldOut <= (count - 1) / 2,
                "held-out",
                heldOut,
                "must be >= 0 and less than half of the " + count + " pairs of operands");
        Check.that(
                demonstrationNoise >= 0 && demonstrationNoise <= 1,
                "demonstration-noise",
                demonstrationNoise,
                "must be in [0, 1]");
    }

    @Override
    public long size(Split split) {
        return switch (split) {
            case TRAIN -> Long.MAX_VALUE;
            case HELD_OUT -> heldOut;
        };
    }

    @Override
    public Problem problem(Seed seed, Split split, long index) {
        return switch (split) {
            case TRAIN -> training(seed.at("addition").at(index));
            case HELD_OUT -> problem(shuffled().index(Indices.check(index, heldOut)));
        };
    }

    @Override
    public String demonstration(Problem problem, Seed seed) {
        return seed.at("noise").uniform() < demonstrationNoise ? wrong(problem, seed) : problem.answer();
    }

    @Override
    public boolean hasLabels() {
        return true;
    }

    /** Returns the correct sum or an incorrect one, with equal probability. */
    @Override
    public LabelledReply labelledReply(Problem problem, Seed seed) {
        Preference pair = preference(problem, seed);
        return seed.at("right").uniform() < 0.5
                ? new LabelledReply(pair.chosen(), new double[] {1})
                : new LabelledReply(pair.rejected(), new double[] {0});
    }

    @Override
    public boolean hasPreferences() {
        return true;
    }

    /** Returns a pair that prefers the sum to a number that differs in one digit. */
    @Override
    public Preference preference(Problem problem, Seed seed) {
        return new Preference(problem.answer(), wrong(problem, seed));
    }

    /** Verifies a problem by regenerating it from its id. Rejects pairs that are held out in either operand order. */
    @Override
    public Verdict verdict(Problem problem) {
        Matcher operands = ID.matcher(problem.id());
        if (!operands.matches()) {
            return new Verdict.Refused(Rejection.WRONG, "not a sum");
        }
        long left = Long.parseLong(operands.group(1));
        long right = Long.parseLong(operands.group(2));
        if (!pairs().includes(left, right)
                || !problem(pairs().pair(left, right)).equals(problem)) {
            return new Verdict.Refused(Rejection.WRONG, "not one of its sums");
        }
        long pair = pairs().pair(left, right);
        return isHeldOut(pair) || isHeldOut(pairs().mirrored(pair))
                ? new Verdict.Refused(Rejection.HELD_OUT, "kept for evaluation")
                : new Verdict.Sound(problem);
    }

    private static String wrong(Problem problem, Seed seed) {
        String answer = problem.answer();
        int index = (int) seed.at("place").below(answer.length());
        long digit = (answer.charAt(index) - '0' + 1 + seed.at("digit").below(9)) % 10;
        return answer.substring(0, index) + digit + answer.substring(index + 1);
    }

    private Problem training(Seed seed) {
        for (long attempt = 0; ; attempt++) {
            long pair = seed.at(attempt).below(pairs().count());
            if (!isHeldOut(pair) && !isHeldOut(pairs().mirrored(pair))) {
                return problem(pair);
            }
        }
    }

    private boolean isHeldOut(long pair) {
        return shuffled().permute(pair) < heldOut;
    }

    private Permutation shuffled() {
        return new Permutation(pairs().count(), HELD_OUT_KEY);
    }

    private OperandPairs pairs() {
        return new OperandPairs(minOperand, maxOperand, maxSum);
    }

    private Problem problem(long pair) {
        long left = pairs().left(pair);
        long right = pairs().right(pair);
        return new Problem(
                left + "+" + right,
                new PromptTemplate(prompt).filled(Map.of("a", left, "b", right)),
                Long.toString(left + right),
                Map.of());
    }
}
