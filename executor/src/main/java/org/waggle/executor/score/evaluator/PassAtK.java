package org.waggle.executor.score.evaluator;

import java.util.List;
import java.util.function.IntToDoubleFunction;
import java.util.stream.IntStream;
import org.waggle.common.data.Auto;
import org.waggle.common.data.Choice;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Group;
import org.waggle.common.data.SamplingSettings;

/**
 * An unbiased estimate of the probability that at least one of k completions is correct, given c correct ones out of n:
 *
 * <pre>pass@k = 1 - C(n - c, k) / C(n, k)</pre>
 *
 * Paper: Codex (arXiv:2107.03374, equation 1), which takes the mean over problems.
 */
@Doc("Reports pass@k, an unbiased estimate of the probability that at least one of k completions is correct.")
public record PassAtK(
        @Default("100") @Doc("Number of held-out examples to evaluate, from the start of the set.")
        int problems,

        @Default("1") @Doc("Completions per prompt.") int samples,

        @Default("[1]") @Doc("Values of k to report, each from 1 to samples.")
        List<Integer> k,

        @Auto(Choice.REWARD) @Doc("Reward channel that determines correctness.")
        String channel,

        @Default("1") @Doc("Minimum score of a correct completion.")
        double threshold,

        @Default("{}") @Doc("Sampling parameters. Temperature 0 is greedy decoding and requires samples: 1.")
        SamplingSettings sampling)
        implements AtKEvaluator {
    public PassAtK {
        AtKEvaluator.check(problems, samples, k, threshold, sampling);
        k = List.copyOf(k);
    }

    @Override
    public String name(int count) {
        return "pass@" + count;
    }

    @Override
    public IntToDoubleFunction metricAtK(Group group, boolean[] right) {
        int correct =
                (int) IntStream.range(0, right.length).filter(i -> right[i]).count();
        return count -> pass(right.length, correct, count);
    }

    private static double pass(int n, int correct, int count) {
        double allWrong = 1;
        for (int draw = 0; draw < count; draw++) {
            allWrong *= Math.max(0.0, n - correct - draw) / (n - draw);
        }
        return 1 - allWrong;
    }

    @Override
    public boolean supports(String mediaType) {
        return true;
    }
}
