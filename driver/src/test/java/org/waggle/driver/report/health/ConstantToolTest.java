package org.waggle.driver.report.health;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.net.URLEncoder;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.waggle.common.data.Action;
import org.waggle.common.data.Chat;
import org.waggle.common.data.LoggedMetrics;
import org.waggle.common.data.Observation;
import org.waggle.common.data.Problem;
import org.waggle.common.data.ToolCall;
import org.waggle.common.episode.Chats;
import org.waggle.common.episode.EpisodeMetrics;
import org.waggle.common.episode.Trajectory;
import org.waggle.common.storage.Json;
import org.waggle.common.warning.Warning;
import org.waggle.driver.train.rollout.StepMetrics;

class ConstantToolTest {
    private static final List<String> QUERIES = List.of(
            "Paris",
            "the capital of Perú, in Spanish",
            "x = 1\nprint('x')",
            "17",
            "a rather long question about tea",
            "New York");

    static Stream<UnaryOperator<String>> brokenTools() {
        return Stream.of(
                query -> "Dienst zurzeit nicht erreichbar",
                query -> "",
                query -> "[]",
                query -> "-1",
                query -> "Sorry, the index has nothing on '%s' (%<s)".formatted(query),
                query -> "找不到%s的结果".formatted(query),
                query -> Json.line(Map.of("unanswered", query.toUpperCase(Locale.ROOT))),
                query -> "cannot look up %.20s... today".formatted(query),
                query -> "no luck at /search?q=" + URLEncoder.encode(query, UTF_8),
                query -> "quota used up, request %s after %d ms"
                        .formatted(UUID.nameUUIDFromBytes(query.getBytes(UTF_8)), query.length()));
    }

    static Stream<UnaryOperator<String>> workingTools() {
        return Stream.of(
                query -> "The length of %s is %d".formatted(query, query.length()),
                query -> query.toUpperCase(Locale.ROOT),
                query -> "*".repeat(query.length()),
                query -> "id: " + UUID.nameUUIDFromBytes(query.getBytes(UTF_8)),
                query -> String.valueOf(query.contains(" ")));
    }

    @ParameterizedTest
    @MethodSource("brokenTools")
    void oneResultToAllArgumentsIsReportedInAnyWording(UnaryOperator<String> tool) {
        assertThat(hints(groups(QUERIES, tool)))
                .singleElement()
                .asString()
                .startsWith("the tool find gave essentially the same result to 6 of its last 6 calls");
    }

    @ParameterizedTest
    @MethodSource("workingTools")
    void resultsThatDependOnTheArgumentsAreNot(UnaryOperator<String> tool) {
        assertThat(hints(groups(QUERIES, tool))).isEmpty();
    }

    @Test
    void equalCallsAndCalculationsForOneProblemMayAgree() {
        assertThat(hints(groups(Collections.nCopies(8, "tea"), query -> "a drink")))
                .isEmpty();
        assertThat(hints(List.of(LoggedMetrics.concat(groups(QUERIES, query -> "72").stream()))))
                .isEmpty();
    }

    @Test
    void aRecognizedErrorIsReportedOnce() {
        assertThat(hints(groups(QUERIES, query -> "Error: down")))
                .singleElement()
                .asString()
                .contains("failed on 6");
    }

    private static List<LoggedMetrics> groups(List<String> queries, UnaryOperator<String> tool) {
        Chat opening = Chats.withTools(
                Chats.of(new Problem("p", "Go", "", Map.of())), List.of(Chats.toolSchema("find", "", "{}")));
        return queries.stream()
                .map(query -> new Trajectory.Turn(
                        new Action("", List.of(new ToolCall("find", Json.line(Map.of("q", query))))),
                        List.of(Observation.result("find", tool.apply(query))),
                        Map.of()))
                .map(turn ->
                        new Trajectory(Chats.tree(opening), List.of(turn), Map.of(), Trajectory.End.MAX_TOKENS, ""))
                .map(episode -> EpisodeMetrics.of(episode, 0))
                .toList();
    }

    private static List<String> hints(List<LoggedMetrics> groups) {
        Map<String, Double> metrics = StepMetrics.ofLogged(groups);
        assertThat(metrics.keySet()).noneMatch(name -> name.startsWith(LoggedMetrics.HASHES));
        metrics.put("completions/count", (double) groups.size());
        return Hints.ofEpisodes(metrics).stream().map(Warning::message).toList();
    }
}
