package org.waggle.executor.score.reward.judge;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Group;
import org.waggle.common.data.Remark;
import org.waggle.common.data.Scores;
import org.waggle.common.data.Seed;
import org.waggle.executor.learn.gradient.ReasoningSteps;

/**
 * The texts to judge for a group: whole completions or, for step-level judging, the prefix that ends at each step.
 *
 * @param texts the texts of all completions in order, [prefixes]
 * @param counts number of texts per completion, [completions], each at least 1
 * @param areSteps whether judging is step-level
 */
record StepPrefixes(Group group, List<String> texts, int[] counts, boolean areSteps) {
    static StepPrefixes of(Group group, ReasoningSteps steps) {
        List<List<String>> each = group.completions().stream()
                .map(completion -> steps.prefixes(completion.text()))
                .toList();
        return new StepPrefixes(
                group,
                each.stream().flatMap(List::stream).toList(),
                each.stream().mapToInt(List::size).toArray(),
                !steps.separator().isEmpty());
    }

    /**
     * Returns one ballot (judge prompt) per text. Each seed derives from the completion's sample index and the
     * reasoning step, so it does not depend on the other texts.
     */
    List<Ballot> ballots(int votes, Seed seed) {
        List<Ballot> ballots = new ArrayList<>();
        for (int index = 0; index < counts.length; index++) {
            Completion completion = group.completions().get(index);
            Seed own = seed.at(completion.sample());
            for (int step = 0; step < counts[index]; step++) {
                ballots.add(new Ballot(List.of(ballots.size()), votes, areSteps ? own.at(step) : own));
            }
        }
        return ballots;
    }

    /** Reduces the texts' scores to one per completion: the minimum over its steps. */
    Scores perCompletion(Scores ofTexts) {
        if (!areSteps) {
            return ofTexts;
        }
        double[] least = new double[counts.length];
        double[][] steps = new double[counts.length][];
        List<Remark> remarks = new ArrayList<>();
        int from = 0;
        for (int index = 0; index < counts.length; index++) {
            Scores own = ofTexts.at(IntStream.range(from, from + counts[index]).toArray());
            steps[index] = own.values();
            // NaN if any step has no score.
            least[index] = DoubleStream.of(steps[index]).min().orElseThrow();
            remarks.add(joined(own.remarks()));
            from += counts[index];
        }
        return new Scores(least, steps, remarks);
    }

    private static Remark joined(List<Remark> remarks) {
        return new Remark(
                String.join("\n\n---\n\n", remarks.stream().map(Remark::words).toList()),
                remarks.stream()
                        .filter(Remark::isFailure)
                        .map(Remark::failure)
                        .findFirst()
                        .orElse(""));
    }
}
