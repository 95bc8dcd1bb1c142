package org.waggle.driver.report.health;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.waggle.common.data.Action;
import org.waggle.common.data.Chat;
import org.waggle.common.data.LoggedMetrics;
import org.waggle.common.data.Observation;
import org.waggle.common.data.Problem;
import org.waggle.common.data.ToolCall;
import org.waggle.common.episode.Chats;
import org.waggle.common.episode.EpisodeMetrics;
import org.waggle.common.episode.Trajectory;
import org.waggle.common.episode.Trajectory.End;
import org.waggle.common.episode.Trajectory.Turn;
import org.waggle.common.warning.Warning;
import org.waggle.driver.observe.metrics.MetricsLine;

class EpisodeHintsTest {
    private static final Chat GAME = Chats.of(new Problem("p", "Go", "", Map.of()));
    private static final Chat TOOLS =
            Chats.withTools(GAME, List.of(Chats.toolSchema("add", "", "{}"), Chats.toolSchema("find", "", "{}")));
    private static final Observation SUM = Observation.result("add", "3");

    private final Hints hints = new Hints(List.of(), List.of(), "");
    private int step;

    private static Trajectory episode(Chat opening, End end, Observation... observations) {
        List<Turn> turns = Stream.of(observations)
                .map(each -> new Turn(new Action("", callsBefore(each)), List.of(each), Map.of()))
                .toList();
        return new Trajectory(Chats.tree(opening), turns, Map.of(), end, "");
    }

    private static List<ToolCall> callsBefore(Observation observation) {
        if (observation.role().equals("user")) {
            return List.of();
        }
        return List.of(observation.name().isEmpty() ? ToolCall.malformed("?") : new ToolCall(observation.name(), "{}"));
    }

    /** Returns the hints of a step with four such episodes. */
    private List<String> next(Trajectory episode, int truncated) {
        NavigableMap<String, Double> numbers = new TreeMap<>(
                LoggedMetrics.concat(Collections.nCopies(4, EpisodeMetrics.of(episode, truncated)).stream())
                        .means());
        numbers.put("completions/count", 4.0);
        return hints.next(new MetricsLine(++step, "grpo", "", step, numbers, List.of())).stream()
                .map(Warning::text)
                .toList();
    }

    private List<String> next(Chat opening, Observation... observations) {
        return next(episode(opening, End.TERMINATED, observations), 0);
    }

    @Test
    void eachToolThatKeepsFailingIsNamedOnceThoughOthersWork() {
        Observation down = Observation.result("find", "Error: no network");

        assertThat(next(TOOLS, SUM, SUM, SUM, down))
                .singleElement()
                .asString()
                .startsWith("the tool find failed on 4 of its last 4 calls");
        assertThat(next(TOOLS, SUM, down)).isEmpty();
        assertThat(next(
                        TOOLS,
                        Collections.nCopies(4, Observation.error("add", "no")).toArray(Observation[]::new)))
                .singleElement()
                .asString()
                .startsWith("the tool add failed on 16 of its last 16 calls");
    }

    @Test
    void aToolThatFailsNowAndThenIsNot() {
        assertThat(next(TOOLS, SUM, Observation.error("add", "no"))).isEmpty();
    }

    @Test
    void aGameAndInventedToolsAreCoveredToo() {
        assertThat(next(GAME, Observation.user("Error: bad action")))
                .singleElement()
                .asString()
                .startsWith("the environment returned an error in 4 of the last 4 steps");
        assertThat(next(TOOLS, Observation.error("browse", "unknown")))
                .singleElement()
                .asString()
                .startsWith("4 of the last 4 tool calls are malformed or name no tool");
    }

    @Test
    void limitsAndAMalformedCallAreNoFaults() {
        assertThat(next(episode(TOOLS, End.MAX_TURNS, Observation.error("", "no JSON"), SUM), 1))
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Error: no",
                "error",
                "[ERROR] timeout",
                "Error executing tool find: no",
                "sqlite3.OperationalError: no such table",
                "NameError(\"x\")",
                "Search failed: 401",
                "An unexpected error occurred",
                "Failed to connect",
                "1\nTraceback (most recent call last):",
                "{'error': 'no'}",
                "{'stdout': '', 'stderr': 'no python', 'returncode': 127}",
                "CompletedProcess(args='x', returncode=-9)",
                "Command 'x' returned non-zero exit status 1.",
                "name 'client' is not defined",
                "[Errno 111] Connection refused",
                "sh: 1: python: not found",
                "{\"result\": null, \"success\": false}",
                "{\"status\": \"error\"}"
            })
    void textThatReportsAnErrorCountsAsOne(String text) {
        assertThat(EpisodeMetrics.isError(Observation.result("find", text))).isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "42",
                "No errors.",
                "{'stdout': '1', 'stderr': '', 'exit_code': 0}",
                "Terror: a novel",
                "3 passed, 0 failed",
                "{'error': None, 'result': 1}",
                "{\"error\": \"\"}",
                "{'error': 0.01}",
                "[('error', 3)]"
            })
    void otherTextDoesNot(String text) {
        assertThat(EpisodeMetrics.isError(Observation.result("find", text))).isFalse();
    }
}
