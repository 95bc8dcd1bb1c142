package org.waggle.remote.openenv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.waggle.common.data.Action;
import org.waggle.common.data.Observation;
import org.waggle.common.data.Outcome;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;
import org.waggle.common.data.ToolCall;
import org.waggle.common.episode.Chats;
import org.waggle.common.failure.RunException;
import org.waggle.common.spi.Episode;
import org.waggle.executor.ShortLimit;
import org.waggle.executor.call.guard.Background;
import org.waggle.executor.text.tokenizer.ReservedExtra;
import org.waggle.remote.PythonServer;
import org.waggle.remote.ServerFailures;

/** Against the server of the {@code openenv} package. {@code -Dwaggle.servers=PYTHON} runs it. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class OpenEnvOnServer {
    private static final Problem PROBLEM =
            new Problem("p", "Walk.", "", Map.of(ReservedExtra.COLUMNS, "{\"start\": 4, \"other\": 1}"));
    private static final Seed SEED = new Seed(1);
    private static final Map<String, String> TOKEN = Map.of("Authorization", "Bearer sesame");
    private static final ObjectNode EMPTY = JsonNodeFactory.instance.objectNode();

    private final PythonServer server = PythonServer.start("openenv_server.py");

    OpenEnvOnServer() throws IOException {}

    @AfterAll
    void stop() {
        server.close();
    }

    private OpenEnv walk(String path, String actionField, int timeoutSeconds, int queueSeconds) {
        return new OpenEnv(
                server.url() + path,
                actionField,
                "text",
                EMPTY,
                List.of(),
                TOKEN,
                timeoutSeconds,
                queueSeconds,
                true,
                ServerFailures.OUTAGES);
    }

    private Episode open(String path, String actionField) {
        return walk(path, actionField, 60, 60).open(PROBLEM, SEED, 0);
    }

    @Test
    void anEpisodeResetsWithTheSeedAndColumnsAndKeepsItsState() {
        ObjectNode reset = EMPTY.deepCopy().put("greeting", "Grüezi, ");
        OpenEnv walk = new OpenEnv(
                server.url() + "/locked/",
                "steps",
                "text",
                reset,
                List.of("start"),
                TOKEN,
                60,
                60,
                true,
                ServerFailures.OUTAGES);

        try (Episode episode = walk.open(PROBLEM, SEED, 0)) {
            assertThat(Chats.tree(episode.opening()).at("/messages/0/content").asText())
                    .isEqualTo("Walk.\n\nGrüezi, seed %d, at 4", SEED.below(1L << 31));
            assertThat(episode.step(new Action("<think>Far.</think> 5")))
                    .isEqualTo(new Outcome(List.of(Observation.user("at 9 →")), Map.of("reward", 2.5), false, false));
            assertThat(episode.step(new Action("1")).terminated()).isTrue();
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        steps | north        | 2            | Error: steps: Input should be a valid integer
        steps | NORTH        | 2            | Error: steps: Input should be a valid integer
        ''    | north        | {"steps": 2} | Error: the action must be a JSON object
        ''    | {"jump": 1}  | {"steps": 2} | Error: steps: Field required; jump: Extra inputs are not permitted
        """)
    void anInvalidActionIsAnObservation(String field, String invalid, String valid, String error) {
        try (Episode episode = open("/many", field)) {
            Observation observed =
                    episode.step(new Action(invalid)).observations().get(0);

            assertThat(observed.failed()).isTrue();
            assertThat(observed.content()).startsWith(error);
            assertThat(episode.step(new Action(valid)).observations()).containsExactly(Observation.user("at 2 →"));
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        move  | 1  | step failed: steps: Field required; move: Extra inputs are not permitted (compare action-field
        steps | -1 | step failed: *** is not a direction
        steps | -4 | step failed: a value in the environment is invalid: steps: Input should be a valid integer
        ''    | {"steps": -4} | step failed: a value in the environment is invalid: steps: Input should be a valid
        ''    | {"steps": -5} | step failed: a value in the environment is invalid: text: Field required
        steps | -6 | step failed: a validator of the environment or of the whole action raised an exception
        steps | -3 | no response to step: the server sent more than 16,777,216 characters
        """)
    void aFailedStepIsNamedWithoutSecrets(String field, String action, String reason) {
        try (Episode episode = open("/many", field)) {
            assertThatThrownBy(() -> episode.step(new Action(action)))
                    .hasMessageStartingWith("Cannot call %s/many: %s", server.url(), reason);
        }
    }

    @Test
    void anActionThatFailsAValidatorEndsOnlyItsEpisode() {
        try (Episode episode = open("/one", "steps")) {
            Outcome outcome = episode.step(new Action("100"));

            assertThat(outcome.observations())
                    .containsExactly(new Observation("user", "", "Error: the action is invalid", true));
            assertThat(outcome.terminated()).isTrue();
        }
    }

    private Episode openTools(String observationField) {
        return new OpenEnv(
                        server.url() + "/tools",
                        "",
                        observationField,
                        EMPTY,
                        List.of(),
                        Map.of(),
                        60,
                        60,
                        true,
                        ServerFailures.OUTAGES)
                .open(PROBLEM, SEED, 0);
    }

    private static Action shouts(String... messages) {
        return new Action(
                "",
                Stream.of(messages)
                        .map(text -> new ToolCall("shout", "{\"message\": %s}".formatted(text)))
                        .toList());
    }

    @Test
    void theToolsOfAnMcpEnvironmentAreOfferedAndTheirStepsRewarded() {
        try (Episode episode = openTools("")) {
            assertThat(Chats.toolNames(episode.opening())).containsExactlyInAnyOrder("shout", "fetch", "hang");
            assertThat(Chats.tree(episode.opening()).at("/messages/0/content").asText())
                    .isEqualTo("Walk.\n\nShout tea.");
            assertThat(episode.step(shouts("[]")).observations().get(0).failed())
                    .isTrue();
            assertThat(episode.step(shouts("\"a\"", "\"tea\"", "\"b\"")))
                    .isEqualTo(new Outcome(
                            List.of(
                                    Observation.result("shout", "A"),
                                    Observation.result("shout", "TEA"),
                                    Observation.error("shout", "Error: the episode has ended")),
                            Map.of("reward", 1.0),
                            true,
                            false));
        }
    }

    @Test
    void besideToolsAnActionAsJsonIsAStepAndTextEndsTheEpisode() {
        try (Episode episode = openTools("")) {
            Outcome outcome =
                    episode.step(new Action("{\"tool_name\": \"shout\", \"arguments\": {\"message\": \"a\"}}"));

            assertThat(outcome.observations().get(0).content()).contains("\"A\"");
            assertThat(episode.step(new Action("Done."))).isEqualTo(Outcome.TERMINATED);
        }
    }

    @Test
    void aToolThatTimesOutOnTheServerFailsTheEpisode() {
        try (Episode episode = openTools("metadata.task")) {
            assertThat(Chats.tree(episode.opening()).at("/messages/0/content").asText())
                    .isEqualTo("Walk.\n\nShout tea.");
            assertThatThrownBy(() -> episode.step(new Action("", List.of(new ToolCall("hang", "{}")))))
                    .isInstanceOf(RunException.class)
                    .hasMessageContaining("tool hang failed: Tool 'hang' timed out");
        }
    }

    @Test
    void anOutageBehindAToolFailsTheEpisodeButABadArgumentDoesNot() {
        try (Episode episode = openTools("metadata.task")) {
            assertThat(episode.step(new Action("", List.of(new ToolCall("fetch", "{\"key\": \"\"}"))))
                            .observations())
                    .singleElement()
                    .matches(Observation::failed);
            assertThatThrownBy(() -> episode.step(new Action("", List.of(new ToolCall("fetch", "{\"key\": \"a\"}")))))
                    .isInstanceOf(RunException.class)
                    .hasMessageContainingAll("tool fetch failed", "Connection refused", "server-failures: none");
        }
    }

    @Test
    void aHangingStepTimesOutAndTheNextEpisodeWorks() throws Exception {
        ShortLimit.test(seconds -> {
            open("/many", "steps").close();
            try (Episode episode = walk("/many", "steps", seconds, 60).open(PROBLEM, SEED, 0)) {
                assertThatThrownBy(() -> episode.step(new Action("-2")))
                        .hasMessageEndingWith("no response to step: none within %d s (timeout-seconds)", seconds);
            }
            try (Episode episode = open("/many", "steps")) {
                assertThat(episode.step(new Action("10")).terminated()).isTrue();
            }
        });
    }

    @Test
    void aRefusedSessionIsNamed() {
        OpenEnv anonymous = new OpenEnv(
                server.url() + "/locked",
                "steps",
                "text",
                EMPTY,
                List.of(),
                Map.of(),
                60,
                60,
                true,
                ServerFailures.OUTAGES);

        assertThatThrownBy(() -> anonymous.open(PROBLEM, SEED, 0))
                .hasMessageEndingWith("the server returned status 403 for its WebSocket /ws (check url and headers)");
        assertThatThrownBy(() -> open("/broken", "steps")).hasMessageContaining("the environment did not start: ");
    }

    /** Two spellings of the URL have separate queues, as two executors have. */
    @Test
    void episodesOfSeveralExecutorsQueueForASingleSession() {
        ExecutorService threads = Background.pool("test-episode", 16);
        List<CompletableFuture<String>> episodes = IntStream.range(0, 16)
                .mapToObj(i -> CompletableFuture.supplyAsync(() -> twice(i % 2 == 0 ? "/one" : "/one/", i), threads))
                .toList();

        assertThat(episodes.stream().map(CompletableFuture::join))
                .containsExactlyElementsOf(IntStream.range(0, 16)
                        .mapToObj(i -> "at %d →".formatted(2 * i))
                        .toList());
    }

    private String twice(String path, int steps) {
        try (Episode episode = open(path, "steps")) {
            Action action = new Action(String.valueOf(steps));
            episode.step(action);
            return episode.step(action).observations().get(0).content();
        }
    }

    @Test
    void waitingForAFullServerIsBounded() {
        try (Episode holder = open("/one", "steps")) {
            assertThatThrownBy(() -> walk("/one", "steps", 60, 1).open(PROBLEM, SEED, 1))
                    .hasMessageContaining("the server stayed at capacity for 1 s (raise its max_concurrent_envs");
            assertThat(holder.step(new Action("10")).terminated()).isTrue();
        }
    }

    @Test
    void aDeadServerFailsItsEpisodes() throws IOException {
        PythonServer doomed = PythonServer.start("openenv_server.py");
        OpenEnv walk = new OpenEnv(
                doomed.url() + "/many",
                "steps",
                "text",
                EMPTY,
                List.of(),
                Map.of(),
                60,
                60,
                true,
                ServerFailures.OUTAGES);

        try (doomed;
                Episode episode = walk.open(PROBLEM, SEED, 0)) {
            doomed.process().destroyForcibly().onExit().join();

            assertThatThrownBy(() -> episode.step(new Action("1")))
                    .hasMessageContaining("no response to step: the connection ");
            assertThatThrownBy(() -> walk.open(PROBLEM, SEED, 1)).hasMessageEndingWith(": no connection");
        }
    }
}
