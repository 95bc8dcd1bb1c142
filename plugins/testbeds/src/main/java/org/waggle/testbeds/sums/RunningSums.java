package org.waggle.testbeds.sums;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.LabelledReply;
import org.waggle.common.data.Preference;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;
import org.waggle.common.data.Split;
import org.waggle.common.failure.Check;
import org.waggle.executor.prompt.task.PromptTemplate;
import org.waggle.testbeds.SampledTask;

/**
 * Step-by-step addition of digits, one running total per line: {@code 3+4+8=} is answered by {@code 7} and {@code 15}.
 * Labelled completions have a correctness label per step, for evaluating process reward models. An error carries over
 * into later totals, which are also wrong unless errors cancel. The {@code criteria} column lists the correct totals as
 * a rubric.
 */
@Doc("Step-by-step addition of digits with one line and one correctness label per step, for process reward"
        + " models.")
public record RunningSums(
        @Default("3") @Doc("Terms per sum, from 3 to 9.") int terms,

        @Default("\"{sum}=\"") @Doc("Prompt template with the placeholder {sum}, which becomes text such as 3+4+8.")
        String prompt,

        @Default("0") @Doc("Label noise for SFT: probability that a step is incorrect, in [0, 1].")
        double demonstrationNoise,

        @Default("1") @Doc("Maximum error of an incorrect step, from 1 to 9.")
        int largestMistake,

        long heldOut,

        @Default("0.1") @Doc("Fraction of sums to hold out, in (0, 0.5].")
        double heldOutShare)
        implements SampledTask {
    /** Per-step error probability in deliberately noisy completions. */
    private static final double WRONG_STEPS = 1 / 3.0;

    public RunningSums {
        Check.that(terms >= 3 && terms <= 9, "terms", terms, "must be from 3 to 9");
        PromptTemplate.check(prompt, "sum");
        Check.that(
                largestMistake >= 1 && largestMistake <= 9, "largest-mistake", largestMistake, "must be from 1 to 9");
        SampledTask.check(heldOut, heldOutShare, demonstrationNoise);
    }

    @Override
    public String draws() {
        return "running-sums";
    }

    @Override
    public Problem sample(Seed seed, Split split) {
        String sum = question(
                seed,
                split,
                own -> Optional.of(IntStream.range(0, terms)
                        .mapToObj(term -> Long.toString(1 + own.at(term).below(9)))
                        .collect(Collectors.joining("+"))));
        int answer = Arrays.stream(digits(sum)).sum();
        return new Problem(
                sum,
                new PromptTemplate(prompt).filled(Map.of("sum", sum)),
                Integer.toString(answer),
                Map.of("criteria", steps(sum, seed, 0).text()));
    }

    @Override
    public String demonstration(Problem problem, Seed seed) {
        return steps(problem.id(), seed, demonstrationNoise).text();
    }

    @Override
    public boolean hasLabels() {
        return true;
    }

    /** Returns a completion with step labels. Half are generated without noise. */
    @Override
    public LabelledReply labelledReply(Problem problem, Seed seed) {
        return steps(problem.id(), seed, seed.at("right").uniform() < 0.5 ? 0 : WRONG_STEPS);
    }

    @Override
    public boolean hasPreferences() {
        return true;
    }

    /** Returns a pair that prefers the correct totals to ones with an error. */
    @Override
    public Preference preference(Problem problem, Seed seed) {
        String right = steps(problem.id(), seed, 0).text();
        for (Seed draw = seed; ; draw = draw.at("next")) {
            String other = steps(problem.id(), draw, WRONG_STEPS).text();
            if (!other.equals(right)) {
                return new Preference(right, other);
            }
        }
    }

    /**
     * Generates labelled running totals. With probability {@code noise}, a step adds an error of up to
     * {@code largestMistake}, which carries forward.
     */
    private LabelledReply steps(String sum, Seed seed, double noise) {
        int[] digits = digits(sum);
        List<String> lines = new ArrayList<>();
        double[] labels = new double[digits.length - 1];
        int total = digits[0];
        int right = digits[0];
        for (int step = 0; step < labels.length; step++) {
            Seed own = seed.at("step").at(step);
            right += digits[step + 1];
            total += digits[step + 1];
            if (own.at("noise").uniform() < noise) {
                int off = 1 + (int) own.at("size").below(largestMistake);
                total = own.at("off").below(2) == 0 ? total + off : Math.max(0, total - off);
            }
            lines.add(Integer.toString(total));
            labels[step] = total == right ? 1 : 0;
        }
        return new LabelledReply(String.join("\n", lines), labels);
    }

    private static int[] digits(String sum) {
        return Arrays.stream(sum.split("\\+")).mapToInt(Integer::parseInt).toArray();
    }
}
