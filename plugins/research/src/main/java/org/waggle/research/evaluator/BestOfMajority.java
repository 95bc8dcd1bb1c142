package org.waggle.research.evaluator;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.waggle.common.data.Auto;
import org.waggle.common.data.Choice;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.data.ScoredGroup;
import org.waggle.common.failure.Check;
import org.waggle.executor.score.evaluator.AnswerPattern;
import org.waggle.executor.score.evaluator.AtKEvaluator;
import org.waggle.executor.score.evaluator.ChannelEvaluator;

/**
 * Reports pass@k for three ways to select k answers from N completions. Let π(a) be the fraction of completions with
 * answer a, and r(a) their highest score in the {@code judge} channel:
 *
 * <pre>
 * best-of-majority  the k answers with the largest r among those with π ≥ alpha
 * best-of-n         the same with alpha = 0
 * majority          the k answers with the largest π
 * </pre>
 *
 * <p>If fewer than k answers are frequent enough, the next most frequent fill the rest. Ties go to the more frequent
 * answer, then to the earlier one. A completion without an answer counts in N and is never selected. An answer is
 * correct if its first completion is.
 *
 * <p>Paper: Best-of-Majority (arXiv:2510.03199). It does not specify which completion's score an answer gets. We take
 * the highest, so that alpha = 0 is standard best-of-N.
 */
@Doc("Reports pass@k for three ways to select answers: best-of-N by a reward model, majority voting, and"
        + " best-of-N among frequent answers (best-of-majority).")
public record BestOfMajority(
        @Default("100") @Doc("Number of held-out examples to evaluate, from the start of the set.")
        int problems,

        @Default("64") @Doc("Completions per prompt.") int samples,

        @Default("[1]") @Doc("Numbers of answers to select, each from 1 to samples.")
        List<Integer> k,

        @Default("0.05") @Doc("Minimum frequency of a candidate answer, in [0, 1]. Has no effect up to 1 / samples.")
        double alpha,

        @Doc("Reward channel that ranks the answers, such as a reward model.")
        String judge,

        @Auto(Choice.REWARD) @Doc("Reward channel that determines correctness.")
        String channel,

        @Default("1") @Doc("Minimum score of a correct answer.")
        double threshold,

        @Default("''") @Doc(AnswerPattern.DOC) String answer,

        @Default("{}") @Doc("Sampling parameters. Temperature 0 is greedy decoding and requires samples: 1.")
        SamplingSettings sampling)
        implements ChannelEvaluator {
    /** An unreachable frequency threshold, so that answers are ranked by votes alone. */
    private static final double NEVER = 2;

    /**
     * A distinct answer.
     *
     * @param first index of its first completion
     * @param votes number of completions that give it
     * @param reward their highest score
     */
    private record Answer(int first, int votes, double reward, boolean isRight) {
        private static final Comparator<Answer> BY_VOTES =
                Comparator.comparingInt(Answer::votes).reversed().thenComparingInt(Answer::first);
        private static final Comparator<Answer> BY_REWARD =
                Comparator.comparingDouble(Answer::reward).reversed().thenComparing(BY_VOTES);

        double share(int completions) {
            return (double) votes / completions;
        }

        Answer and(Answer other) {
            return new Answer(first, votes + other.votes, Math.max(reward, other.reward), isRight);
        }
    }

    public BestOfMajority {
        AtKEvaluator.check(problems, samples, k, threshold, sampling);
        Check.that(alpha >= 0 && alpha <= 1, "alpha", alpha, "must be in [0, 1]");
        AnswerPattern.check(answer);
        k = List.copyOf(k);
    }

    /** Returns, for each selection method, the minimum frequency of the answers that are ranked by reward. */
    private Map<String, Double> shares() {
        return Map.of("best-of-majority", alpha, "best-of-n", 0.0, "majority", NEVER);
    }

    private static String name(String way, int count) {
        return way + "/pass@" + count;
    }

    @Override
    public SortedSet<String> metrics() {
        SortedSet<String> names = new TreeSet<>();
        shares().keySet().forEach(way -> k.forEach(count -> names.add(name(way, count))));
        return names;
    }

    @Override
    public SortedMap<String, Double> measure(ScoredGroup group) {
        List<Answer> answers = answers(group);
        SortedMap<String, Double> measured = new TreeMap<>();
        shares().forEach((way, share) -> {
            List<Answer> ranked =
                    ranked(answers, answer -> answer.share(group.group().size()) >= share);
            k.forEach(count ->
                    measured.put(name(way, count), ranked.stream().limit(count).anyMatch(Answer::isRight) ? 1.0 : 0.0));
        });
        return measured;
    }

    private List<Answer> answers(ScoredGroup group) {
        double[] rewards = AtKEvaluator.scores(judge, group).values();
        double[] truth = AtKEvaluator.scores(channel, group).values();
        List<Optional<String>> given = AnswerPattern.answers(
                answer, group.group().problem(), group.group().completions());
        Map<String, Answer> answers = new LinkedHashMap<>();
        for (int i = 0; i < truth.length; i++) {
            Answer one = new Answer(i, 1, rewards[i], truth[i] >= threshold);
            given.get(i).ifPresent(text -> answers.merge(text, one, Answer::and));
        }
        return new ArrayList<>(answers.values());
    }

    /** Returns the frequent answers sorted by reward, followed by the others sorted by votes. */
    private static List<Answer> ranked(List<Answer> answers, Predicate<Answer> isFrequent) {
        return Stream.concat(
                        answers.stream().filter(isFrequent).sorted(Answer.BY_REWARD),
                        answers.stream().filter(isFrequent.negate()).sorted(Answer.BY_VOTES))
                .toList();
    }

    @Override
    public List<String> channels() {
        return List.of(judge, channel);
    }
}
