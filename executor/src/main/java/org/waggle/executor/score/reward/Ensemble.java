package org.waggle.executor.score.reward;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Group;
import org.waggle.common.data.Moments;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Remark;
import org.waggle.common.data.Scores;
import org.waggle.common.failure.Check;
import org.waggle.common.spi.Reward;
import org.waggle.common.spi.StepContext;

/**
 * Scores a completion with several independently trained reward models, and logs each one's score as
 * {@link MemberScores}. The members stand for samples from the posterior over reward functions (deep ensembles,
 * arXiv:1612.01474), so their spread on a pair's margin estimates its uncertainty.
 *
 * <p>A completion has no score unless every member gives one.
 */
@Doc("Combines independently trained reward models, and logs each one's score to estimate uncertainty.")
public record Ensemble(
        @Doc("At least two rewards on the same scale, such as reward models trained with different seeds.")
        List<Reward> members,

        @Default("mean")
        @Doc("mean averages the members. sample uses one random member per prompt, to explore (Thompson sampling).")
        Aggregate aggregate)
        implements Reward {
    /** How the members' scores become one. */
    public enum Aggregate {
        /** The mean of the members' scores. */
        MEAN,
        /** The scores of one member for a whole group: the randomized reward of PR-LSVI (arXiv:2310.14554). */
        SAMPLE
    }

    public Ensemble {
        Check.that(members.size() >= 2, "members", members.size(), "must be at least 2 rewards");
        members = List.copyOf(members);
    }

    @Override
    public Scores score(Group group, StepContext context) {
        List<Scores> scores = IntStream.range(0, members.size())
                .mapToObj(member -> members.get(member)
                        .score(group, context.with(context.seed().at(member))))
                .toList();
        int sampled = (int) context.seed().at("member").below(members.size());
        double[] values = new double[group.size()];
        List<Remark> remarks = new ArrayList<>();
        for (int i = 0; i < values.length; i++) {
            double[] each = valuesAt(scores, i);
            Optional<Remark> missing = missing(scores, i);
            double value = aggregate == Aggregate.MEAN ? Moments.of(each).mean() : each[sampled];
            values[i] = missing.isPresent() ? Double.NaN : value;
            remarks.add(missing.orElseGet(() -> MemberScores.remark(each)));
        }
        return new Scores(values, new double[values.length][0], remarks);
    }

    private static double[] valuesAt(List<Scores> scores, int index) {
        return scores.stream().mapToDouble(member -> member.values()[index]).toArray();
    }

    /**
     * Returns the explanatory remark from the first reward model that did not score the completion at {@code index}.
     */
    private static Optional<Remark> missing(List<Scores> scores, int index) {
        return scores.stream()
                .map(member -> member.remarks().get(index))
                .filter(remark -> remark.isFailure() || !remark.applies())
                .findFirst();
    }

    @Override
    public Set<String> neededColumns(Set<String> columns) {
        return members.stream()
                .flatMap(member -> member.neededColumns(columns).stream())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    @Override
    public void validate(Problem problem) {
        members.forEach(member -> member.validate(problem));
    }

    /**
     * Returns the reward kind of one ensemble member. Learned rewards take precedence over rules; after that, scores on
     * an open scale take precedence over those with a value for "correct".
     */
    @Override
    public Kind kind() {
        return members.stream()
                .map(Reward::kind)
                .max(Comparator.comparing(Kind::isLearned).thenComparing(Kind::isScore))
                .orElseThrow();
    }

    @Override
    public boolean hasTimeLimit() {
        return members.stream().allMatch(Reward::hasTimeLimit);
    }

    @Override
    public boolean judgesAlone() {
        return members.stream().allMatch(Reward::judgesAlone);
    }

    @Override
    public boolean takesSourceColumns() {
        return members.stream().anyMatch(Reward::takesSourceColumns);
    }

    @Override
    public int concurrentGroups() {
        return members.stream().mapToInt(Reward::concurrentGroups).min().orElseThrow();
    }

    @Override
    public boolean supports(String mediaType) {
        return members.stream().allMatch(member -> member.supports(mediaType));
    }
}
