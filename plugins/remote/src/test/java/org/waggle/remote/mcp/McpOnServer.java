package org.waggle.remote.mcp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.waggle.common.data.Action;
import org.waggle.common.data.Observation;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;
import org.waggle.common.data.ToolCall;
import org.waggle.common.episode.Chats;
import org.waggle.common.spi.Episode;
import org.waggle.executor.call.guard.Background;
import org.waggle.remote.PythonServer;
import org.waggle.remote.ServerFailures;

/** Against a server of the {@code mcp} package. {@code -Dwaggle.servers=PYTHON} runs it. */
class McpOnServer {
    private static final List<String> COMMAND = PythonServer.command("mcp_server.py");
    private static final Mcp SHARED = new Mcp(COMMAND, "", Map.of(), List.of(), true, 60, ServerFailures.OUTAGES);

    static Episode open(Mcp mcp) {
        return mcp.open(new Problem("p", "Hello.", "", Map.of()), new Seed(1), 0);
    }

    static Observation call(Episode episode, String tool, String arguments) {
        return episode.step(new Action("", List.of(new ToolCall(tool, arguments))))
                .observations()
                .get(0);
    }

    static ProcessHandle process(Episode episode, String tool) {
        return ProcessHandle.of(Long.parseLong(call(episode, tool, "{}").content()))
                .orElseThrow();
    }

    @Test
    void resultsAndErrorsAreObservations() {
        try (Episode episode = open(SHARED)) {
            assertThat(Chats.tree(episode.opening()).at("/tools/0/function").toString())
                    .startsWith("{\"name\":\"echo\",\"description\":\"Repeats a text.\",\"parameters\":{")
                    .contains("\"required\":[\"text\"]");
            assertThat(call(episode, "echo", "{\"text\": \"é→😀\\n\", \"times\": 2}"))
                    .isEqualTo(Observation.result("echo", "é→😀\né→😀\n"));
            assertThatThrownBy(() -> call(episode, "picture", "{}"))
                    .hasMessageContaining("only content of the type image");
            assertThat(call(episode, "fail", "{}"))
                    .isEqualTo(Observation.error("fail", "Error: Error executing tool fail: no such row"));
            assertThat(call(episode, "echo", "{\"times\": null}").failed()).isTrue();
            assertThat(episode.step(new Action("Done.")).terminated()).isTrue();
        }
    }

    @Test
    void anUnhandledExceptionFailsTheEpisodeOnRequest() {
        try (Episode lenient = open(SHARED);
                Episode strict = open(new Mcp(COMMAND, "", Map.of(), List.of(), false, 60, ServerFailures.CRASHES))) {
            assertThat(call(lenient, "invert", "{\"number\": 0}").failed()).isTrue();
            assertThatThrownBy(() -> call(strict, "invert", "{\"number\": 0}"))
                    .hasMessageContaining("Error executing tool invert (server-failures: none");
            assertThat(call(strict, "invert", "{\"number\": \"x\"}").failed()).isTrue();
            assertThat(call(strict, "fail", "{}").content()).endsWith("no such row");
        }
    }

    @Test
    void episodesCallASharedServerConcurrently() {
        ExecutorService threads = Background.pool("test-episode", 8);
        List<String> names = IntStream.range(0, 8).mapToObj(i -> "n" + i).toList();

        List<CompletableFuture<String>> episodes = names.stream()
                .map(name -> CompletableFuture.supplyAsync(() -> meet(name), threads))
                .toList();

        assertThat(episodes.stream().map(CompletableFuture::join)).containsExactlyElementsOf(names);
    }

    private static String meet(String name) {
        try (Episode episode = open(SHARED)) {
            return call(episode, "meet", "{\"name\": \"%s\"}".formatted(name)).content();
        }
    }

    @Test
    void aCrashFailsOnlyTheEpisodeThatWasCalling() {
        try (Episode crashing = open(SHARED);
                Episode other = open(SHARED)) {
            ProcessHandle first = process(other, "pid");

            assertThatThrownBy(() -> call(crashing, "crash", "{}"))
                    .hasMessageStartingWith(
                            "Cannot call crash on MCP server %s: it exited with code 3; standard error: ",
                            String.join(" ", COMMAND))
                    .hasMessageEndingWith("out of luck");
            assertThat(process(other, "pid")).isNotEqualTo(first);
        }
    }

    @Test
    void anUnsharedServerAndItsChildrenEndWithTheEpisode() {
        Mcp own = new Mcp(COMMAND, "", Map.of(), List.of("spawn", "pid"), false, 60, ServerFailures.OUTAGES);
        List<ProcessHandle> processes;
        try (Episode first = open(own);
                Episode second = open(own)) {
            processes = List.of(process(first, "pid"), process(second, "pid"), process(first, "spawn"));

            assertThat(Chats.toolNames(first.opening())).containsExactly("spawn", "pid");
            assertThat(call(first, "crash", "{}").content()).startsWith("Error: unknown tool crash");
        }

        assertThat(processes).doesNotHaveDuplicates().allSatisfy(McpTest::assertEnds);
    }

    @Test
    void overHttpTheHeadersAuthorizeAndADeadServerIsNamed() throws IOException {
        try (PythonServer server = PythonServer.start("mcp_server.py", "http")) {
            String url = server.url() + "/mcp";
            Map<String, String> token = Map.of("Authorization", "Bearer sesame");

            assertThatThrownBy(() -> open(new Mcp(
                            List.of(),
                            url,
                            Map.of("Authorization", "Bearer wrong"),
                            List.of(),
                            true,
                            60,
                            ServerFailures.OUTAGES)))
                    .hasMessage("Cannot start MCP server %s: status 401 (check headers)", url);
            assertThatThrownBy(() ->
                            open(new Mcp(List.of(), url, token, List.of("eco"), false, 60, ServerFailures.OUTAGES)))
                    .hasMessageStartingWith("Invalid tools: [eco] (MCP server %s has [echo, fail,", url);
            try (Episode episode = open(
                    new Mcp(List.of(), url + "?key=hunter2", token, List.of(), false, 60, ServerFailures.OUTAGES))) {
                assertThat(call(episode, "echo", "{\"text\": \"é→\"}").content())
                        .isEqualTo("é→");
                assertThatThrownBy(() -> call(episode, "echo", "{\"text\": \"x\", \"times\": 16777216}"))
                        .hasMessageContaining("exceeds the maximum allowed size");
                assertThatThrownBy(() -> call(episode, "crash", "{}"))
                        .hasMessageStartingWith("Cannot call crash on MCP server %s: ", url);
                assertThat(server.process().onExit()).succeedsWithin(Duration.ofMinutes(5));
                assertThatThrownBy(() -> call(episode, "pid", "{}")).hasMessageEndingWith(": no connection");
            }
        }
    }
}
