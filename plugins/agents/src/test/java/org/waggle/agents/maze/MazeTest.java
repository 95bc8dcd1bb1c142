package org.waggle.agents.maze;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.waggle.agents.Played;
import org.waggle.agents.composer.Gate;
import org.waggle.agents.composer.GatedByPriority;
import org.waggle.agents.reward.ScoreIncrements;
import org.waggle.common.data.Action;
import org.waggle.common.data.Group;
import org.waggle.common.data.Scores;
import org.waggle.common.data.Seed;
import org.waggle.common.episode.Trajectory;
import org.waggle.common.spi.Composer;
import org.waggle.common.spi.Episode;
import org.waggle.executor.Examples;
import org.waggle.executor.rollout.episode.EnvironmentReward;
import org.waggle.executor.score.composer.WeightedSum;
import org.waggle.executor.score.reward.Unsampled;

class MazeTest {
    private static final List<String> ALL = List.of("success", "score", "outcome", "look", "cells");
    private static final Maze PLAIN = new Maze(12, 0, false, ALL, 0, 0);
    private static final Maze WITH_SUBMIT = new Maze(12, 0, true, ALL, 0, 0);

    private static Group played(Maze maze, String... episodes) {
        return Unsampled.group(
                Played.MAZE,
                Stream.of(episodes)
                        .map(actions -> Played.letters(maze.open(Played.MAZE, new Seed(1), 0), actions))
                        .toList());
    }

    private static Scores reward(String name, Group group) {
        return new EnvironmentReward(name).score(group, Examples.CONTEXT);
    }

    @Test
    void theExitCountsOnlyAfterTheKey() {
        Group group = played(PLAIN, "n?eessss", "sssee");

        assertThat(observations(group)).containsExactly("00-", "00-", "01-", "02!", "12+", "22+", "32+");
        assertThat(reward("success", group).values()).containsExactly(1, 0);
        assertThat(reward("cells", group).steps()[0]).containsExactly(0, 0, 1, 1, 1, 1, 1);
    }

    private static List<String> observations(Group group) {
        return Trajectory.of(group.completions().get(0)).orElseThrow().turns().stream()
                .map(turn -> turn.observations().get(0).content())
                .toList();
    }

    @Test
    void aTeacherWithoutNoiseTakesAShortestPath() {
        Episode episode = WITH_SUBMIT.open(Played.MAZE, new Seed(1), 0);
        StringBuilder path = new StringBuilder();
        for (boolean ended = false; !ended; ) {
            Action action = episode.expertAction().orElseThrow();
            path.append(action.text());
            ended = episode.step(action).terminated();
        }
        assertThat(path).hasToString("eesssx");
    }

    @Test
    void slipsMisdirectThreeQuartersOfTheirShareOfMoves() {
        Maze slippery = new Maze(1, 0.4, false, ALL, 0, 0);
        double missed = IntStream.range(0, 4000)
                .mapToObj(sample ->
                        slippery.open(Played.MAZE, new Seed(1), sample).step(new Action("e")))
                .mapToInt(outcome -> outcome.observations().get(0).content().equals("01-") ? 0 : 1)
                .average()
                .orElseThrow();
        assertThat(missed).isCloseTo(0.3, within(0.025));
    }

    @Test
    void denseRewardsDivideByTheIncrementsOfAWinAndOtherwiseByTheMaximum() {
        Group group = played(PLAIN, "eesss", "eew");

        assertThat(new ScoreIncrements(2, "score")
                        .score(group, Examples.CONTEXT)
                        .steps())
                .isDeepEqualTo(new double[][] {{0, 0.5, 0, 0, 0.5}, {0, 0.5, 0}});
        // Five cells win with five increments; two cells lose.
        assertThat(new ScoreIncrements(4, "cells")
                        .score(group, Examples.CONTEXT)
                        .steps())
                .isDeepEqualTo(new double[][] {{0.2, 0.2, 0.2, 0.2, 0.2}, {0.25, 0.25, 0}});
    }

    @Test
    void lookingForeverBeatsSuccessUnlessRewardsAreGated() {
        Group group = played(WITH_SUBMIT, "llllllllllll", "leesssx", "llx", "eelx");
        SortedMap<String, Scores> channels =
                new TreeMap<>(Map.of("outcome", reward("outcome", group), "look", reward("look", group)));
        Composer summed = new WeightedSum(Map.of("outcome", 1.0, "look", 0.25));
        Composer gated = new GatedByPriority(Map.of("outcome", new Gate(1, 0.5)), summed);

        assertThat(summed.compose(group, channels, Examples.CONTEXT)).containsExactly(3, 1.25, 0.6, 0.75);
        assertThat(gated.compose(group, channels, Examples.CONTEXT)).containsExactly(0, 1.25, 0.1, 0.75);
        assertThat(gated.turnRewards(channels, 2, 3)).containsExactly(0, 0, 0.1);
        assertThat(gated.turnRewards(channels, 3, 4)).containsExactly(0, 0, 0.25, 0.5);
    }

    @Test
    void malformedLayoutsAreRejected() {
        assertThatThrownBy(() -> Layout.parse("1+1=")).hasMessageContaining("must be size,key,exit,start");
        assertThatThrownBy(() -> new Mazes(4, "11,11", 0, 0.2)).hasMessageContaining("two different cells");
        assertThatThrownBy(() -> Layout.parse("4,04,11,00")).hasMessageContaining("within the grid");
    }
}
