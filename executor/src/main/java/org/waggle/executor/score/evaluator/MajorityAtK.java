package org.waggle.executor.score.evaluator;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntToDoubleFunction;
import org.waggle.common.data.Auto;
import org.waggle.common.data.Choice;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Group;
import org.waggle.common.data.SamplingSettings;

/**
 * An unbiased estimate, from n completions, of the accuracy of majority voting over k: the exact mean over all subsets
 * of size k ({@link MajorityVoteEstimator}). Ties are broken uniformly at random. A completion without an answer does
 * not vote, and the winning answer earns the fraction of its completions that are correct, since a vote returns any of
 * them.
 *
 * <p>Paper: Self-consistency (arXiv:2203.11171), which votes once over all completions: k = n.
 */
@Doc("Reports maj@k, the held-out accuracy of majority voting over k completions (self-consistency).")
public record MajorityAtK(
        @Default("100") @Doc("Number of held-out examples to evaluate, from the start of the set.")
        int problems,

        @Default("8") @Doc("Completions per prompt.") int samples,

        @Default("[8]") @Doc("Values of k to report, each from 1 to samples.")
        List<Integer> k,

        @Auto(Choice.REWARD) @Doc("Reward channel that determines correctness.")
        String channel,

        @Default("1") @Doc("Minimum score of a correct answer.")
        double threshold,

        @Default("''") @Doc(AnswerPattern.DOC) String answer,

        @Default("{}") @Doc("Sampling parameters. Temperature 0 is greedy decoding and requires samples: 1.")
        SamplingSettings sampling)
        implements AtKEvaluator {
    public MajorityAtK {
        AtKEvaluator.check(problems, samples, k, threshold, sampling);
        AnswerPattern.check(answer);
        k = List.copyOf(k);
    }

    @Override
    public String name(int count) {
        return "maj@" + count;
    }

    @Override
    public IntToDoubleFunction metricAtK(Group group, boolean[] right) {
        List<Optional<String>> given = AnswerPattern.answers(answer, group.problem(), group.completions());
        SortedMap<String, MajorityVoteEstimator.Answer> answers = new TreeMap<>();
        for (int i = 0; i < right.length; i++) {
            MajorityVoteEstimator.Answer one = new MajorityVoteEstimator.Answer(1, right[i] ? 1 : 0);
            given.get(i).ifPresent(text -> answers.merge(text, one, MajorityVoteEstimator.Answer::and));
        }
        return new MajorityVoteEstimator(right.length, new ArrayList<>(answers.values()))::correct;
    }
}
