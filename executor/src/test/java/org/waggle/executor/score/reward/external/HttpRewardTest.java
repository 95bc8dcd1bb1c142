package org.waggle.executor.score.reward.external;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.waggle.common.data.Action;
import org.waggle.common.data.Chat;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Group;
import org.waggle.common.data.Observation;
import org.waggle.common.data.Problem;
import org.waggle.common.episode.Chats;
import org.waggle.common.episode.Trajectory;
import org.waggle.common.episode.Trajectory.End;
import org.waggle.common.episode.Trajectory.Turn;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.Json;
import org.waggle.executor.Examples;
import org.waggle.executor.ShortLimit;
import org.waggle.executor.call.guard.Guarded;

class HttpRewardTest {
    private static final Problem PROBLEM = new Problem("1+1", "1+1=", "2", Map.of("level", "easy"));

    private record Said(int status, String body, Map<String, String> headers) {
        Said(int status, String body) {
            this(status, body, Map.of());
        }
    }

    private final Deque<Said> script = new ArrayDeque<>();
    private final List<String> asked = new ArrayList<>();
    private final List<String> tokens = new ArrayList<>();
    private final List<Headers> headers = new ArrayList<>();
    private HttpServer server = start();

    private HttpServer start() {
        try {
            return HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }

    @BeforeEach
    void serve() {
        server.createContext("/", exchange -> {
            headers.add(exchange.getRequestHeaders());
            tokens.add(String.valueOf(exchange.getRequestHeaders().getFirst("Authorization")));
            asked.add(new String(exchange.getRequestBody().readAllBytes(), UTF_8));
            Said next = script.remove();
            byte[] body = next.body().getBytes(UTF_8);
            next.headers().forEach(exchange.getResponseHeaders()::set);
            exchange.sendResponseHeaders(next.status(), body.length == 0 ? -1 : body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
        server.start();
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    private String url() {
        return "http://127.0.0.1:%d/score".formatted(server.getAddress().getPort());
    }

    private double[] scores(int retries) {
        return new HttpReward(url(), Map.of(), 300, retries)
                .score(Examples.group(PROBLEM, "2", "3"), Examples.CONTEXT)
                .values();
    }

    @Test
    void aGroupIsPostedAtOnce() {
        script.add(new Said(200, "{\"scores\": [1, 0.25]}"));
        assertThat(scores(0)).containsExactly(1, 0.25);
        assertThat(asked)
                .containsExactly(
                        "{\"level\":[\"easy\",\"easy\"],\"answer\":[\"2\",\"2\"],\"prompts\":[\"1+1=\",\"1+1=\"],"
                                + "\"completions\":[\"2\",\"3\"]}");
    }

    @Test
    void aConversationIsPostedWithAllItsMessages() {
        script.add(new Said(200, "{\"scores\": [1]}"));
        String messages = """
            [{"role":"user","content":"1+1?"},{"role":"assistant","content":"2"},{"role":"user","content":"Twice?"}]""";
        Problem problem = new Problem("p", "Twice?", new Chat("{\"messages\":%s}".formatted(messages)), "4", Map.of());

        new HttpReward(url(), Map.of(), 300, 0).score(Examples.group(problem, "4"), Examples.CONTEXT);

        assertThat(asked).containsExactly("""
            {"answer":["4"],"prompts":["Twice?"],"completions":["4"],"messages":[%s]}""".formatted(messages));
    }

    @Test
    void anEpisodeIsPostedUpToItsLastTurn() {
        script.add(new Said(200, "{\"scores\": [1]}"));
        List<Turn> turns = List.of(
                new Turn(new Action("3"), List.of(Observation.user("No.")), Map.of()),
                new Turn(new Action("2"), List.of(Observation.user("Yes.")), Map.of()));
        Trajectory episode = new Trajectory(Chats.tree(Chats.of(PROBLEM)), turns, Map.of(), End.TERMINATED, "");
        Group group = Examples.group(PROBLEM, "2");
        Completion last = group.completions().get(0).with(Completion.EPISODE, Json.line(episode));

        new HttpReward(url(), Map.of(), 300, 0).score(group.with(List.of(last)), Examples.CONTEXT);

        assertThat(asked.get(0)).endsWith("""
            "messages":[[{"role":"user","content":"1+1="},{"role":"assistant","content":"3"},\
            {"role":"user","content":"No."}]]}""");
    }

    /** With an offer of HTTP/2 uvicorn drops the body (Kludex/uvicorn#2722). */
    @Test
    void noOtherProtocolIsOffered() {
        script.add(new Said(200, "{\"scores\": [1, 0.25]}"));
        scores(0);
        assertThat(headers.get(0)).doesNotContainKeys("Upgrade", "Http2-settings");
    }

    @Test
    void headersTakeSecretsFromTheEnvironment() {
        script.add(new Said(200, "{\"scores\": [1, 0]}"));
        HttpReward reward = new HttpReward(url(), Map.of("Authorization", "Bearer ${PATH}, $1 ${"), 300, 0);

        reward.score(Examples.group(PROBLEM, "2", "3"), Examples.CONTEXT);

        assertThat(tokens).containsExactly("Bearer " + System.getenv("PATH") + ", $1 ${");
        assertThat(reward.toString()).contains("${PATH}").doesNotContain(String.valueOf(System.getenv("PATH")));
    }

    @Test
    void aVariableThatIsMissingStopsTheRunWhateverItSaysOfFailedRewards() {
        HttpReward reward = new HttpReward(url(), Map.of("Authorization", "${WAGGLE_NO_SUCH}"), 300, 0);
        assertThatThrownBy(() -> reward.score(Examples.group(PROBLEM, "2"), Examples.CONTEXT))
                .isInstanceOfSatisfying(
                        RunException.class, e -> assertThat(e.kind()).isEqualTo(FailureKind.RESOURCE))
                .hasMessage(
                        "Missing value: environment variable WAGGLE_NO_SUCH (header Authorization of %s; on a cluster, set spark.executorEnv.WAGGLE_NO_SUCH in spark-defaults.conf)"
                                .formatted(url()));
    }

    @Test
    void whatIsNoValueOfAHeaderIsNotShown() {
        HttpReward reward = new HttpReward(url(), Map.of("Authorization", "a\nsecret"), 300, 0);
        assertThatThrownBy(() -> reward.score(Examples.group(PROBLEM, "2"), Examples.CONTEXT))
                .isInstanceOf(RunException.class)
                .hasNoCause()
                .hasMessageContaining("the value of header Authorization can't be sent")
                .hasMessageNotContaining("secret");
    }

    @Test
    @Tag("slow")
    void whatMayPassIsTriedAgain() {
        script.add(new Said(503, ""));
        script.add(new Said(429, ""));
        script.add(new Said(200, "{\"scores\": [1, 0]}"));
        assertThat(scores(2)).containsExactly(1, 0);
        assertThat(asked).hasSize(3);
    }

    @Test
    void aServiceSaysWhenItWantsToBeAskedAgain() {
        script.add(new Said(429, "", Map.of("Retry-After", "0.7")));
        script.add(new Said(200, "{\"scores\": [1, 0]}"));
        long begin = System.nanoTime();

        assertThat(scores(1)).containsExactly(1, 0);

        assertThat(Duration.ofNanos(System.nanoTime() - begin)).isGreaterThanOrEqualTo(Duration.ofMillis(700));
    }

    @Test
    void aWaitThatTheGuardDoesNotAllowIsNotBegun() {
        script.add(new Said(503, "", Map.of("Retry-After", "3600")));
        Guarded<HttpReward> guarded = new Guarded<>("judge", new HttpReward(url(), Map.of(), 300, 5), 60);

        assertThatThrownBy(() ->
                        guarded.call("a group", it -> it.score(Examples.group(PROBLEM, "2", "3"), Examples.CONTEXT)))
                .isInstanceOf(RunException.class)
                .hasMessage(
                        "Cannot call %s: the server returned status 503 and requires a wait of 3,600 s, more than is left of engine.component-timeout-seconds"
                                .formatted(url()));
        assertThat(asked).hasSize(1);
    }

    @Test
    void whoeverRunsOutOfRetriesIsToldOfTheWaitToo() {
        script.add(new Said(429, "", Map.of("Retry-After", "2")));
        assertThatThrownBy(() -> scores(0))
                .isInstanceOf(RunException.class)
                .hasMessage(
                        "Cannot call %s: the server returned status 429 and requires a wait of 2 s, after 1 attempts, the limit set by retries"
                                .formatted(url()));
    }

    @Test
    @Tag("slow")
    void whatDoesNotPassIsTold() {
        script.add(new Said(500, ""));
        script.add(new Said(500, ""));
        assertThatThrownBy(() -> scores(1))
                .isInstanceOf(RunException.class)
                .hasMessage("Cannot call %s: the server returned status 500".formatted(url()));
        script.add(new Said(404, ""));
        assertThatThrownBy(() -> scores(5))
                .isInstanceOf(RunException.class)
                .hasMessage("Cannot call %s: the server returned status 404".formatted(url()));
        script.add(new Said(200, "{\"error\": \"no judge\n\"}".replace("\n", "")));
        assertThatThrownBy(() -> scores(0)).isInstanceOf(RunException.class).hasMessage(url() + " failed: no judge");
        script.add(new Said(200, "<html>"));
        assertThatThrownBy(() -> scores(0))
                .isInstanceOf(RunException.class)
                .hasMessage(url() + " returned: <html> (must be {\"scores\": […]})");
        server.stop(0);
        assertThatThrownBy(() -> scores(1))
                .isInstanceOf(RunException.class)
                .hasMessage("Cannot call %s: no connection after 2 attempts".formatted(url()));
    }

    @Test
    void aReplyWithoutEndIsNotReadToTheEnd() {
        server.createContext("/endless", exchange -> {
            exchange.sendResponseHeaders(200, 0);
            byte[] zeros = new byte[1 << 20];
            try (OutputStream body = exchange.getResponseBody()) {
                while (true) {
                    body.write(zeros);
                }
            } catch (IOException e) {
                asked.add("given up");
            }
        });
        HttpReward reward = new HttpReward(url().replace("/score", "/endless"), Map.of(), 60, 3);
        assertThatThrownBy(() -> reward.score(Examples.group(PROBLEM, "2"), Examples.CONTEXT))
                .isInstanceOf(RunException.class)
                .hasMessageEndingWith("/endless: its response has more than 16,777,216 bytes");
    }

    @Test
    @Tag("slow")
    void aReplyThatStopsInTheMiddleIsGivenUp() throws Exception {
        CountDownLatch over = new CountDownLatch(1);
        server.createContext("/stall", exchange -> {
            exchange.sendResponseHeaders(200, 100);
            exchange.getResponseBody().write('{');
            exchange.getResponseBody().flush();
            asked.add("once more");
            try {
                over.await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            exchange.close();
        });
        try {
            ShortLimit.test(seconds -> {
                HttpReward reward = new HttpReward(url().replace("/score", "/stall"), Map.of(), seconds, 0);
                assertThatThrownBy(() -> reward.score(Examples.group(PROBLEM, "2"), Examples.CONTEXT))
                        .isInstanceOf(RunException.class)
                        .hasMessageEndingWith("/stall: no complete response within %d s after 1 attempts", seconds);
                assertThat(asked).as("requests within %d s", seconds).hasSize(1);
            });
        } finally {
            over.countDown();
        }
    }

    @Test
    void settingsThatMeanNothingAreRefused() {
        assertThatThrownBy(() -> new HttpReward("file:///x", Map.of(), 1, 0))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("Invalid url: file:///x (must begin with http:// or https:// and a host)");
        assertThatThrownBy(() -> new HttpReward("http://x", Map.of("Content-Length", "1"), 1, 0))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("Invalid headers: Content-Length (must be a valid header name that the HTTP client"
                        + " does not set itself)");
        assertThatThrownBy(() -> new HttpReward("http://x", Map.of(), 1, -1))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("Invalid retries: -1 (must be >= 0)");
    }

    @Test
    void theUrlTakesSecretsFromTheEnvironmentAndAnEchoIsMasked() {
        server.createContext("/echo", exchange -> {
            asked.add(URLDecoder.decode(exchange.getRequestURI().getRawQuery(), UTF_8));
            byte[] echo = (exchange.getRequestURI() + " "
                            + exchange.getRequestHeaders().getFirst("X-Auth"))
                    .getBytes(UTF_8);
            exchange.sendResponseHeaders(400, echo.length);
            exchange.getResponseBody().write(echo);
            exchange.close();
        });
        String echo = url().replace("/score", "/echo");
        HttpReward reward = new HttpReward(echo + "?key=${PATH}", Map.of("X-Auth", "Token honey"), 300, 0);
        assertThatThrownBy(() -> reward.score(Examples.group(PROBLEM, "2"), Examples.CONTEXT))
                .hasMessage("Cannot call %s: the server returned status 400: /echo?key=*** Token ***", echo);
        assertThat(asked).containsExactly("key=" + System.getenv("PATH"));
    }
}
