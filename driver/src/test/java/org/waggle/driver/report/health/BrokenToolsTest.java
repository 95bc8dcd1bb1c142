package org.waggle.driver.report.health;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.waggle.common.data.Action;
import org.waggle.common.data.Chat;
import org.waggle.common.data.Completion;
import org.waggle.common.data.LoggedMetrics;
import org.waggle.common.data.Observation;
import org.waggle.common.data.Origin;
import org.waggle.common.data.Problem;
import org.waggle.common.data.StopReason;
import org.waggle.common.data.TokenTrace;
import org.waggle.common.data.ToolCall;
import org.waggle.common.episode.Chats;
import org.waggle.common.episode.EpisodeMetrics;
import org.waggle.common.episode.ToolError;
import org.waggle.common.episode.Trajectory;
import org.waggle.common.episode.Trajectory.End;
import org.waggle.common.episode.Trajectory.Turn;
import org.waggle.common.recipe.WarningsRecipe;
import org.waggle.common.storage.Json;
import org.waggle.driver.observe.metrics.MetricsLine;

class BrokenToolsTest {
    private static final Chat OPENING = Chats.withTools(
            Chats.of(new Problem("p", "Where?", "", Map.of())), List.of(Chats.toolSchema("find", "", "{}")));
    private static final WarningsRecipe USUAL = new WarningsRecipe(false, List.of());

    private final BrokenTools tools = new BrokenTools();
    private final List<MetricsLine> lines = new ArrayList<>();

    private void call(String city, Observation result) {
        ToolCall call = new ToolCall("find", "{\"city\": \"%s\"}".formatted(city));
        List<Turn> turns = List.of(new Turn(new Action("", List.of(call)), List.of(result), Map.of()));
        LoggedMetrics logged =
                EpisodeMetrics.of(new Trajectory(Chats.tree(OPENING), turns, Map.of(), End.MAX_TURNS, ""), 0);
        tools.add(logged);
        lines.add(new MetricsLine(lines.size() + 1, "grpo", "", 0, new TreeMap<>(logged.means()), List.of()));
    }

    private void fail(int times, IntFunction<String> city, String error) {
        for (int i = 0; i < times; i++) {
            call(city.apply(i), Observation.error("find", error.replace("CITY", city.apply(i))));
        }
    }

    private void assertGoesOn(WarningsRecipe rule) {
        assertThatCode(() -> tools.requireNone(rule, lines)).doesNotThrowAnyException();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'error': \"'MAPS_KEY'\"}",
                "Invalid API key",
                "401 Client Error: Unauthorized for url: /find/CITY",
                "the index has not been built"
            })
    void aToolThatHasNeverWorkedStopsTheRunUnlessThatIsAllowed(String error) {
        fail(3, i -> "town" + i, "find() got an unexpected keyword argument 'place'");
        fail(47, i -> "town" + i, error);
        assertGoesOn(USUAL);

        fail(1, i -> "town", error);

        assertThatThrownBy(() -> tools.requireNone(USUAL, lines))
                .hasMessageContainingAll(
                        "the tool find has never worked", error.replace("CITY", "town0"), "failing-tool");
        assertGoesOn(new WarningsRecipe(false, List.of("failing-tool")));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "nobody lives in CITY",
                "unknown city",
                "illegal move",
                "find() missing 1 required positional argument: 'api_key'"
            })
    void errorsAboutTheArgumentsAreForThePolicyToLearnFrom(String error) {
        fail(60, i -> "town" + i, error);
        assertGoesOn(USUAL);
    }

    @Test
    void anEpisodeShowsInferenceThatItsToolLackedWhatItNeeds() {
        assertThat(ToolError.ofSetupIn(episode("Connection refused")).map(ToolError::described))
                .contains("the tool find failed with: Connection refused");
        assertThat(ToolError.ofSetupIn(episode("nobody lives in Oslo"))).isEmpty();
    }

    private static Completion episode(String error) {
        Action call = new Action("", List.of(new ToolCall("find", "{\"city\": \"Oslo\"}")));
        List<Turn> turns = List.of(new Turn(call, List.of(Observation.error("find", error)), Map.of()));
        String transcript = Json.line(new Trajectory(Chats.tree(OPENING), turns, Map.of(), End.MAX_TURNS, ""));
        TokenTrace trace = new TokenTrace(new float[0], new float[0], new float[0], new boolean[0]);
        return new Completion(
                0, new int[0], "", trace, StopReason.LENGTH, Origin.PROMPT, Map.of(Completion.EPISODE, transcript));
    }

    @Test
    void oneRepeatedCallProvesNothingAboutAnUnknownError() {
        fail(60, i -> "town", "nothing found");
        assertGoesOn(USUAL);
    }

    @Test
    void errorsOfSeveralKindsShowThatTheToolRuns() {
        fail(30, i -> "town" + i, "too far");
        fail(60, i -> "town" + i, "too near");
        assertGoesOn(USUAL);
    }

    @Test
    void aToolThatHasWorkedStopsTheRunOnlyIfItLosesWhatItNeeds() {
        fail(40, i -> "town" + i, "Connection refused");
        call("Oslo", Observation.result("find", "Norway"));
        assertGoesOn(USUAL);
        fail(40, i -> "town" + i, "Connection refused");
        assertGoesOn(USUAL);

        fail(8, i -> "town" + i, "Connection refused");
        assertThatThrownBy(() -> tools.requireNone(USUAL, lines)).hasMessageContaining("find no longer works");

        call("Oslo", Observation.result("find", "Norway"));
        assertGoesOn(USUAL);
        fail(60, i -> "town" + i, "too far");
        assertGoesOn(USUAL);
    }

    @Test
    void aLongOutageOfAToolThatUsuallyWorkedStopsTheRun() {
        call("Oslo", Observation.result("find", "Norway"));
        fail(191, i -> "town" + i, "Error: Error executing tool find");
        assertGoesOn(USUAL);

        fail(1, i -> "town", "Error: Error executing tool find");

        assertThatThrownBy(() -> tools.requireNone(USUAL, lines))
                .hasMessageContainingAll("find no longer works", "192 times", "Error executing tool find");
    }

    @Test
    void aLongSeriesProvesNoOutageIfResultsWereRareOrTheCallsAreFew() {
        fail(9, i -> "town" + i, "wrong guess");
        call("Oslo", Observation.result("find", "Norway"));
        assertGoesOn(USUAL);
        fail(300, i -> "town" + i, "wrong guess");
        assertGoesOn(USUAL);

        lines.clear();
        call("Oslo", Observation.result("find", "Norway"));
        assertGoesOn(USUAL);
        fail(300, i -> "town" + i % 8, "wrong guess");
        assertGoesOn(USUAL);
    }
}
