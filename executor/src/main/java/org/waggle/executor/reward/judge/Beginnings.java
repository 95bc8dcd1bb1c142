package org.waggle.executor.reward.judge;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Group;
import org.waggle.common.data.Remark;
import org.waggle.common.data.Scores;
import org.waggle.common.data.Seed;
import org.waggle.executor.gradient.Steps;

/**
 * What of a group's completions a judge is asked about: each whole, or, where steps are judged, up to the end of each
 * of its steps.
 *
 * @param group of the completions
 * @param texts of all completions, one after the other, [beginnings]
 * @param counts how many each completion has, [completions], at least 1
 * @param areSteps whether they are judged as steps
 */
record Beginnings(Group group, List<String> texts, int[] counts, boolean areSteps) {
    static Beginnings of(Group group, Steps steps) {
        List<List<String>> each = group.completions().stream()
                .map(completion -> steps.beginnings(completion.text()))
                .toList();
        return new Beginnings(
                group,
                each.stream().flatMap(List::stream).toList(),
                each.stream().mapToInt(List::size).toArray(),
                !steps.separator().isEmpty());
    }

    /** Each alone; its draws are keyed by its sample and step, so that they don't depend on the others. */
    List<Ballot> ballots(int votes, Seed seed) {
        List<Ballot> ballots = new ArrayList<>();
        for (int place = 0; place < counts.length; place++) {
            Completion completion = group.completions().get(place);
            Seed own = seed.at(completion.sample());
            for (int step = 0; step < counts[place]; step++) {
                ballots.add(new Ballot(List.of(ballots.size()), votes, areSteps ? own.at(step) : own));
            }
        }
        return ballots;
    }

    /** The scores of the completions, given those of all texts: a completion is as good as its worst step. */
    Scores whole(Scores ofTexts) {
        if (!areSteps) {
            return ofTexts;
        }
        double[] least = new double[counts.length];
        double[][] steps = new double[counts.length][];
        List<Remark> remarks = new ArrayList<>();
        int from = 0;
        for (int place = 0; place < counts.length; place++) {
            Scores own = ofTexts.at(IntStream.range(from, from + counts[place]).toArray());
            steps[place] = own.values();
            // Without one of its steps' scores a completion has none.
            least[place] = DoubleStream.of(steps[place]).min().orElseThrow();
            remarks.add(joined(own.remarks()));
            from += counts[place];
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
