package org.waggle.agents.eef;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.core.JsonProcessingException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.waggle.agents.Played;
import org.waggle.agents.maze.Maze;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;
import org.waggle.common.spi.Environment;
import org.waggle.common.spi.Episode;
import org.waggle.common.storage.Json;
import org.waggle.executor.rollout.episode.EnvironmentReward;
import org.waggle.executor.score.reward.Unsampled;

class ExpertRestartsTest {
    private static final Maze MAZE = new Maze(12, 0, false, List.of("score"), 0, 0);
    /** Fetches the key, and then goes the wrong way. */
    private static final String FAILS = "[\"e\", \"e\", \"w\", \"w\", \"n\", \"n\"]";

    private static ExpertRestarts restarts(String column) {
        return new ExpertRestarts(2, 1, column, 50, new EnvironmentReward(""), 2);
    }

    private static Problem problem(String actions) {
        return new Problem("maze", Played.MAZE.prompt(), "", Map.of("expert", actions));
    }

    /** Plays one episode from each state, and returns their entries. */
    private static List<Map<String, String>> explored(String column, String... policy) {
        Environment environment = restarts(column).environment(MAZE);
        List<Episode> episodes = IntStream.range(0, policy.length)
                .mapToObj(sample -> environment.open(problem(FAILS), new Seed(1), sample))
                .toList();
        List<Completion> played = IntStream.range(0, policy.length)
                .mapToObj(sample -> Played.letters(episodes.get(sample), policy[sample]))
                .toList();
        return environment.annotate(Unsampled.group(problem(FAILS), played), episodes);
    }

    /** Returns the actions of a lesson, with the trained ones in upper case. */
    private static String trained(Map<String, String> extra, String lesson) throws JsonProcessingException {
        return Json.elements(Json.parse(extra.getOrDefault(lesson, "{}")).path("messages"))
                .filter(message -> message.path("role").asText().equals("assistant"))
                .map(message -> message.path("weight").asInt(1) == 0
                        ? message.path("content").asText()
                        : message.path("content").asText().toUpperCase(Locale.ROOT))
                .collect(Collectors.joining());
    }

    @Test
    void statesAreEvenlySpacedAndFewerOnAShortTrajectory() {
        ExpertRestarts five = new ExpertRestarts(5, 1, "", 50, new EnvironmentReward(""), 1);

        assertThat(IntStream.range(0, 6).map(sample -> five.replayedTurns(20, sample)))
                .containsExactly(0, 3, 6, 9, 12, 15);
        assertThat(IntStream.range(0, 6).map(sample -> five.replayedTurns(4, sample)))
                .containsExactly(0, 1, 2, 3, 0, 1);
    }

    @Test
    void expertTurnsAreTrainedOnlyWhereTheyTurnFailureIntoSuccess() throws JsonProcessingException {
        List<Map<String, String>> first = explored("expert", "s", "sss", "s");
        List<Map<String, String>> second = explored("expert", "s", "n", "eesss");

        assertThat(trained(first.get(1), Lessons.SOLUTION)).isEqualTo("EESSS");
        assertThat(first.get(0)).containsOnlyKeys(Lessons.STATE);
        assertThat(trained(second.get(2), Lessons.SOLUTION)).isEqualTo("eeWWEESSS");
    }

    @Test
    void aLaterSuccessFromAHarmfulStateIsTrainedWithoutTheExpertsTurns() throws JsonProcessingException {
        Map<String, String> failed = explored("expert", "s", "sss", "s").get(2);
        Map<String, String> recovered = explored("expert", "s", "sss", "eesss").get(2);

        assertThat(failed)
                .containsOnlyKeys(Lessons.STATE, Lessons.RECOVERY)
                .containsEntry(Lessons.STATE, recovered.get(Lessons.STATE));
        assertThat(recovered).doesNotContainKey(Lessons.SOLUTION);
        assertThat(trained(recovered, Lessons.CONTINUATION)).isEqualTo("eewwEESSS");
    }

    @Test
    void aSuccessfulExpertIsClonedAndNotRestarted() throws JsonProcessingException {
        List<Map<String, String>> group = explored("", "s", "senesss");

        assertThat(trained(group.get(0), Lessons.EXPERT)).isEqualTo("EESSS");
        assertThat(trained(group.get(1), Lessons.SOLUTION)).isEqualTo("SENESSS");
    }

    @Test
    void aReplayThatDiffersFailsItsEpisode() {
        List<Maze> mazes = new ArrayList<>(List.of(MAZE, new Maze(12, 1, false, List.of(), 0, 0)));
        Environment changing = (problem, group, sample) -> mazes.remove(0).open(problem, group, sample);

        assertThatThrownBy(() -> restarts("expert").environment(changing).open(problem(FAILS), new Seed(1), 2))
                .hasMessageStartingWith("Cannot replay the expert's episode: turn");
    }

    @Test
    void badExpertActionsAreNamed() {
        Map.of(
                        "[]",
                        "Missing value: the expert's actions",
                        "[1]",
                        "a text or a tool call",
                        "go",
                        "must be a JSON list",
                        "{}",
                        "must be a list")
                .forEach((actions, message) -> assertThatThrownBy(
                                () -> restarts("expert").environment(MAZE).open(problem(actions), new Seed(1), 0))
                        .hasMessageContaining(message));
    }
}
