package org.waggle.remote.mcp;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.waggle.remote.mcp.McpOnServer.call;
import static org.waggle.remote.mcp.McpOnServer.open;
import static org.waggle.remote.mcp.McpOnServer.process;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.waggle.common.data.Observation;
import org.waggle.common.episode.Chats;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.common.spi.Episode;
import org.waggle.common.storage.UserEnvironment;
import org.waggle.executor.ShortLimit;
import org.waggle.remote.PythonServer;
import org.waggle.remote.ServerFailures;

/** Servers that misbehave. {@link McpOnServer} has the real one. */
@Tag("slow")
class McpTest {
    private static final List<String> BARE = PythonServer.command("bare_mcp_server.py");

    private static Mcp stdio(List<String> command, int timeoutSeconds) {
        return new Mcp(command, "", Map.of(), List.of(), true, timeoutSeconds, ServerFailures.OUTAGES);
    }

    /** A killed orphan stays a zombie, without a command, where init does not reap it. */
    static void assertEnds(ProcessHandle process) {
        Duration limit = Duration.ofMinutes(5);
        long start = System.nanoTime();
        while (process.isAlive() && process.info().command().isPresent()) {
            assertThat(Duration.ofNanos(System.nanoTime() - start))
                    .as("%s", process.info())
                    .isLessThan(limit);
            LockSupport.parkNanos(Duration.ofMillis(10).toNanos());
        }
    }

    @Test
    void aProtocolErrorAndStructuredContentAreObservations() {
        try (Episode episode = open(stdio(BARE, 60))) {
            assertThat(call(episode, "reject", "{}")).isEqualTo(Observation.error("reject", "Error: bad arguments"));
            assertThat(call(episode, "table", "{}")).isEqualTo(Observation.result("table", "{\"rowCount\":2}"));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"[\"a\", null]", "[\"\", null]", "[\"a\", \"a\"]", "[\"a\", \"\"]"})
    void toolsAreListedUntilNoNewPageFollows(String cursors) {
        List<String> command = Stream.concat(Stream.of("env", "CURSORS=" + cursors), BARE.stream())
                .toList();
        try (Episode episode = open(stdio(command, 60))) {
            assertThat(Chats.tree(episode.opening()).path(Chats.TOOLS).findValuesAsText("name"))
                    .containsExactly("pid", "hang");
        }
    }

    @Test
    void aServersOwnErrorFailsTheEpisodeAndKeepsTheServer() {
        try (Episode episode = open(stdio(BARE, 60))) {
            ProcessHandle server = process(episode, "pid");

            assertThatThrownBy(() -> call(episode, "outage", "{}"))
                    .isInstanceOf(RunException.class)
                    .hasMessageEndingWith("bare_mcp_server.py: error -32603: database is down");
            assertThat(process(episode, "pid")).isEqualTo(server);
        }
    }

    @Test
    void aCallThatTimesOutIsCancelled(@TempDir Path folder) {
        open(stdio(BARE, 60)).close();
        Path log = folder.resolve("cancelled");
        try (Episode episode = open(stdio(PythonServer.command("bare_mcp_server.py", log.toString()), 3))) {
            assertThatThrownBy(() -> call(episode, "ignore", "{}")).hasMessageEndingWith("(timeout-seconds)");
        }

        assertThat(log).hasContent("ignore");
    }

    @Test
    void aHangingServerIsKilledAndReplaced() throws Exception {
        ShortLimit.test(seconds -> {
            // Loads the classes outside the short timeout.
            open(stdio(BARE, 60)).close();
            Mcp mcp = stdio(BARE, seconds);
            ProcessHandle hanging;
            try (Episode episode = open(mcp)) {
                hanging = process(episode, "pid");

                assertThatThrownBy(() -> call(episode, "hang", "{}"))
                        .hasMessage(
                                "Cannot call hang on MCP server %s: no response within %d s (timeout-seconds)",
                                String.join(" ", BARE), seconds);
            }

            assertThat(hanging.isAlive()).isFalse();
            try (Episode episode = open(mcp)) {
                assertThat(process(episode, "pid")).isNotEqualTo(hanging);
            }
        });
    }

    @Test
    void aResponseHasASizeLimit() {
        try (Episode episode = open(stdio(BARE, 60))) {
            assertThatThrownBy(() -> call(episode, "flood", "{}"))
                    .hasMessageEndingWith(": it sent more than 16,777,216 characters");
        }
    }

    @Test
    void aServerThatCannotStartIsNamed() {
        assertThatThrownBy(() -> open(stdio(List.of("sh", "-c", "echo no module >&2 && exit 1"), 60)))
                .hasMessageStartingWith("Cannot start MCP server sh -c ")
                .hasMessageEndingWith(": it exited with code 1; standard error: no module");
        assertThatThrownBy(() -> open(stdio(List.of("no-such-program"), 60)))
                .hasMessageStartingWith("Cannot start the MCP server: Cannot run program \"no-such-program\"")
                .isInstanceOfSatisfying(
                        RunException.class, e -> assertThat(e.kind()).isEqualTo(FailureKind.RESOURCE));
    }

    @Test
    void aFailureShowsNoSecretArgument() {
        List<String> command = List.of("sh", "-c", "echo bad $2 >&2; exit 1", "server", "--api-key", "honey");

        assertThatThrownBy(() -> open(stdio(command, 60)))
                .hasMessageNotContaining("honey")
                .hasMessageEndingWith("standard error: bad ***");
    }

    @Test
    void aToolShowsNoSecretVariableOrArgument() {
        Map<String, String> variables = new HashMap<>(System.getenv());
        variables.put("SEARCH_KEY", "honey+comb=");
        variables.put("API_KEY", "0123456789abcdef");
        UserEnvironment.use(variables, "");
        try (Episode episode = open(stdio(PythonServer.command("bare_mcp_server.py", "--accesskey", "nectar"), 60))) {
            assertThat(call(episode, "search", "{}"))
                    .isEqualTo(Observation.error("search", "Error: 404 for /find?a=***&b=***"));
            assertThat(call(episode, "search", "{\"say\": \"nectar at 0123456789abcdef\"}"))
                    .isEqualTo(Observation.result("search", "nectar at ***"));
            assertThat(call(episode, "search", "{\"say\": \"Failed with nectar\"}"))
                    .isEqualTo(Observation.result("search", "Failed with ***"));
        } finally {
            UserEnvironment.use(System.getenv(), "");
        }
    }

    /** Starts a server that ignores its input, and waits. */
    static final class Executor {
        private Executor() {}

        public static void main(String[] arguments) throws IOException {
            try (ServerProcess server = new ServerProcess(List.of("sleep", "600"), line -> {})) {
                System.out.println(server.lost().isDone());
                System.in.read();
            }
        }
    }

    @Test
    void aServerEndsWhenItsJvmIsKilled() throws IOException {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        Process jvm = new ProcessBuilder(java, "-cp", System.getProperty("java.class.path"), Executor.class.getName())
                .start();
        try {
            assertThat(jvm.inputReader(UTF_8).readLine()).isEqualTo("false");
            List<ProcessHandle> serverAndWatchdog = jvm.children().toList();

            jvm.toHandle().destroyForcibly();

            assertThat(serverAndWatchdog).hasSize(2).allSatisfy(McpTest::assertEnds);
        } finally {
            jvm.destroyForcibly();
        }
    }

    @Test
    void exactlyOneOfCommandAndUrlIsRequired() {
        assertThatThrownBy(() -> stdio(List.of(), 1))
                .hasMessage("Invalid command: [] (must name the server's program, unless url is set)");
        assertThatThrownBy(() ->
                        new Mcp(List.of("a"), "http://host", Map.of(), List.of(), true, 1, ServerFailures.OUTAGES))
                .hasMessage("Invalid command: [a] (must not be set together with url)");
        assertThatThrownBy(() -> new Mcp(
                        List.of("a"), "", Map.of("Token", "hunter2"), List.of(), true, 1, ServerFailures.OUTAGES))
                .hasMessage("Invalid command: [a] (must not be set together with headers)");
    }
}
