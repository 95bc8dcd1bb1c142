package org.waggle.executor.score.reward.judge;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Group;
import org.waggle.common.data.GroupId;
import org.waggle.common.data.Origin;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Remark;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.data.Scores;
import org.waggle.common.data.Seed;
import org.waggle.common.data.StopReason;
import org.waggle.common.data.TokenTrace;
import org.waggle.executor.learn.gradient.ReasoningSteps;

class StepPrefixesTest {
    private static final Seed SEED = new Seed(3);

    private static Group group(String... texts) {
        TokenTrace none = TokenTrace.sampled(new float[0], new float[0], new float[0]);
        return new Group(
                new GroupId(1, 0, 0),
                new Problem("1", "3+4+8=", "15", Map.of()),
                new int[0],
                0,
                new SamplingSettings(0, 0, 1, 0, 0, 9, List.of()),
                IntStream.range(0, texts.length)
                        .mapToObj(sample -> new Completion(
                                sample,
                                new int[0],
                                texts[sample],
                                none,
                                StopReason.END_OF_SEQUENCE,
                                Origin.PROMPT,
                                Map.of()))
                        .toList());
    }

    private static Scores scores(double... values) {
        List<Remark> remarks = IntStream.range(0, values.length)
                .mapToObj(place -> new Remark("vote " + place, Double.isNaN(values[place]) ? "unreadable" : ""))
                .toList();
        return new Scores(values, new double[values.length][0], remarks);
    }

    @Test
    void eachStepIsShownWithThoseBeforeIt() {
        StepPrefixes shown = StepPrefixes.of(group("7\n\n15\n", "15"), new ReasoningSteps("\n"));
        assertThat(shown.texts()).containsExactly("7", "7\n\n15\n", "15");
        assertThat(shown.ballots(5, SEED))
                .containsExactly(
                        new Ballot(List.of(0), 5, SEED.at(0).at(0)),
                        new Ballot(List.of(1), 5, SEED.at(0).at(1)),
                        new Ballot(List.of(2), 5, SEED.at(1).at(0)));
    }

    @Test
    void aCompletionIsAsGoodAsItsWorstStep() {
        Scores whole = StepPrefixes.of(group("7\n15", "15", "8\n2"), new ReasoningSteps("\n"))
                .perCompletion(scores(1, 0.4, 0.8, 1, Double.NaN));
        assertThat(whole.values()).containsExactly(0.4, 0.8, Double.NaN);
        assertThat(Stream.of(whole.steps()).map(double[]::clone))
                .containsExactly(new double[] {1, 0.4}, new double[] {0.8}, new double[] {1, Double.NaN});
        assertThat(whole.remarks())
                .containsExactly(
                        new Remark("vote 0\n\n---\n\nvote 1", ""),
                        new Remark("vote 2", ""),
                        new Remark("vote 3\n\n---\n\nvote 4", "unreadable"));
    }

    @Test
    void withoutASeparatorTheWholeIsJudgedOnce() {
        StepPrefixes shown = StepPrefixes.of(group("7\n15", "15"), new ReasoningSteps(""));
        assertThat(shown.texts()).containsExactly("7\n15", "15");
        assertThat(shown.ballots(1, SEED))
                .containsExactly(new Ballot(List.of(0), 1, SEED.at(0)), new Ballot(List.of(1), 1, SEED.at(1)));
        assertThat(shown.perCompletion(scores(1, 0)).steps()).isDeepEqualTo(new double[][] {{}, {}});
    }
}
