package org.waggle.executor.learn.selector;

import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Set;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;
import org.waggle.common.data.Auto;
import org.waggle.common.data.Choice;
import org.waggle.common.data.Doc;
import org.waggle.common.data.GroupSummary;
import org.waggle.common.data.SampleSummary;
import org.waggle.common.spi.GroupSelector;

/**
 * A selector of completions to imitate. The composed reward cannot say which are right, since a bonus for the format
 * lifts a wrong answer, and a penalty for the length lowers a right one.
 */
public interface Imitation extends GroupSelector {
    /** Returns the channels that pass or fail a completion. */
    @Auto(Choice.VERIFIERS)
    @Doc("Reward channels in which a completion must score at least 1, where they apply.")
    List<String> verifiers();

    /** Returns the channels whose scale is unknown. */
    @Auto(Choice.GRADERS)
    @Doc("Reward channels that decide where no verifier applies. A completion's mean in them must reach its group's"
            + " mean, or 1 if the whole group ties.")
    List<String> graders();

    /** Returns the completions of a group that are fit to imitate; all of them if no channel is named. */
    default Stream<SampleSummary> fit(GroupSummary group) {
        if (verifiers().isEmpty() && graders().isEmpty()) {
            return group.samples().stream();
        }
        DoubleSummaryStatistics grades =
                group.samples().stream().mapToDouble(this::grade).summaryStatistics();
        double least = grades.getMin() == grades.getMax() ? 1 : Math.min(grades.getAverage(), grades.getMax());
        return group.samples().stream()
                .filter(sample -> scores(sample, verifiers()).min().stream()
                        .mapToObj(score -> score >= 1)
                        .findAny()
                        .orElse(grade(sample) >= least));
    }

    /** Returns whether all its verifiers and graders are among the given channels. */
    default boolean namesOnly(Set<String> channels) {
        return channels.containsAll(verifiers()) && channels.containsAll(graders());
    }

    private double grade(SampleSummary sample) {
        return scores(sample, graders()).average().orElse(sample.reward());
    }

    private static DoubleStream scores(SampleSummary sample, List<String> channels) {
        return channels.stream()
                .mapToDouble(channel -> sample.channels().getOrDefault(channel, Double.NaN))
                .filter(score -> !Double.isNaN(score));
    }
}
