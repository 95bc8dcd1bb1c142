package org.waggle.research.task;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.waggle.common.data.Group;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Scores;
import org.waggle.common.data.Seed;
import org.waggle.common.data.Split;
import org.waggle.common.failure.RunException;
import org.waggle.executor.Examples;
import org.waggle.executor.prompt.task.Addition;
import org.waggle.research.composer.DirectionalSum;

class DirectedTaskTest {
    private static final Seed SEED = new Seed(4);
    private static final Addition SUMS = new Addition(0, 9, 18, "{a}+{b}=", 20, 0);

    private static DirectedTask task(int from, int to) {
        return new DirectedTask(SUMS, List.of("correct", "brief"), from, to, "{prompt} {direction}");
    }

    @Test
    void promptAndRewardHaveTheSameDirection() {
        // At 30 degrees: √3 / 2 and 1 / 2.
        Problem problem = task(30, 30).problem(SEED, Split.TRAIN, 0);
        assertThat(problem.prompt())
                .isEqualTo(SUMS.problem(SEED, Split.TRAIN, 0).prompt() + " correct*87 + brief*50");
        double[] rewards = new DirectionalSum()
                .compose(
                        Examples.group(problem, "a", "b"),
                        new TreeMap<>(Map.of(
                                "correct", Scores.of(2, 0), "brief", Scores.of(0, -1), "other", Scores.of(9, 9))),
                        Examples.CONTEXT);
        assertThat(rewards).containsExactly(new double[] {Math.sqrt(3), -0.5}, within(1e-12));
    }

    @Test
    void anglesOfBothEndsAreDrawn() {
        Set<String> ids = new HashSet<>();
        for (int i = 0; i < 200; i++) {
            ids.add(task(-1, 1).problem(SEED, Split.TRAIN, i).id().replaceFirst(".* at ", ""));
        }
        assertThat(ids).containsExactlyInAnyOrder("-1", "0", "1");
    }

    @Test
    void demonstrationsAreTheOtherTasks() {
        Problem problem = task(-45, 45).problem(SEED, Split.TRAIN, 3);
        assertThat(task(-45, 45).demonstration(problem, SEED)).isEqualTo(problem.answer());
        assertThat(task(-45, 45).preference(problem, SEED)).isEqualTo(SUMS.preference(problem, SEED));
    }

    @Test
    void problemsWithoutADirectionAreRefused() {
        assertThatThrownBy(() -> new DirectionalSum()
                        .compose(
                                Examples.group(Examples.PROBLEM, "a"),
                                new TreeMap<>(Map.of("correct", Scores.of(1))),
                                Examples.CONTEXT))
                .isInstanceOf(RunException.class)
                .hasMessageStartingWith("Missing value: direction of problem 1+1 (the composer directional");
    }

    @Test
    void settingsThatPointNowhereAreRefused() {
        assertThatThrownBy(() -> task(1, 0)).hasMessage("Invalid from: 1 (must be from -180 to at most to 0)");
        assertThatThrownBy(() -> new DirectedTask(SUMS, List.of("correct"), 0, 1, "{prompt} {direction}"))
                .hasMessage("Invalid rewards: [correct] (must have exactly two entries)");
        assertThatThrownBy(() -> new DirectedTask(task(0, 1), List.of("a", "b"), 0, 1, "{prompt} {direction}"))
                .hasMessage("Invalid task: DirectedTask (must not already have a direction)");
    }

    @Test
    void blankCompletionsRankLast() {
        Group group = Examples.group(task(90, 90).problem(SEED, Split.TRAIN, 0), "", " ", "ab", "abc");
        SortedMap<String, Scores> channels = new TreeMap<>(Map.of("brief", Scores.of(0, -1, -2, -3)));

        assertThat(new DirectionalSum().compose(group, channels, Examples.CONTEXT))
                .containsExactly(-4, -4, -2, -3);
    }
}
