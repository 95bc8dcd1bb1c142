package org.waggle.executor.score.reward.judge;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;

/** A local mock of OpenAI's chat completions API. */
public final class ChatServer implements AutoCloseable {
    private static final ObjectMapper JSON = new ObjectMapper();

    /**
     * An HTTP response.
     *
     * @param retryAfter the header; empty for none
     */
    public record Response(int status, byte[] body, String retryAfter) {}

    private final List<JsonNode> asked = Collections.synchronizedList(new ArrayList<>());
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final HttpServer server;

    /** A server whose response is a function of the whole request. */
    public ChatServer(Function<JsonNode, Response> answer) {
        try {
            server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
        server.setExecutor(threads);
        server.createContext("/v1/chat/completions", exchange -> {
            JsonNode request = JSON.readTree(exchange.getRequestBody());
            asked.add(request);
            Response response = answer.apply(request);
            if (!response.retryAfter().isEmpty()) {
                exchange.getResponseHeaders().set("Retry-After", response.retryAfter());
            }
            exchange.sendResponseHeaders(response.status(), response.body().length);
            exchange.getResponseBody().write(response.body());
            exchange.close();
        });
        server.start();
    }

    /** Starts a server that maps each prompt to a completion. */
    public static ChatServer saying(Function<String, String> reply) {
        return sending(text -> said(reply.apply(text), "stop"));
    }

    /** Starts a server that maps each prompt to an arbitrary HTTP response. */
    public static ChatServer sending(Function<String, Response> answer) {
        return new ChatServer(answer.compose(ChatServer::text));
    }

    /** A chat completion. */
    public static Response said(String reply, String finishReason) {
        ObjectNode completion = JSON.createObjectNode();
        ObjectNode choice = completion.putArray("choices").addObject().put("finish_reason", finishReason);
        choice.putObject("message").put("role", "assistant").put("content", reply);
        return new Response(200, completion.toString().getBytes(UTF_8), "");
    }

    /** Returns a request's prompt. */
    public static String text(JsonNode request) {
        return request.path("messages").path(0).path("content").asText();
    }

    /** Returns the requests so far, sorted because they arrive concurrently. */
    public List<String> asked() {
        return asked.stream().map(JsonNode::toString).sorted().toList();
    }

    /** Returns the prompts received so far, sorted. */
    public List<String> texts() {
        return asked.stream().map(ChatServer::text).sorted().toList();
    }

    /** Returns the YAML of an LLM judge that uses this server, with extra keys. */
    public String judge(String keys) {
        return "{type: judge, model: m, question: 'Is it right?', retries: 0, server: '%s'%s}"
                .formatted(url(), keys.isEmpty() ? "" : ", " + keys);
    }

    public String url() {
        return "http://127.0.0.1:%d/v1/chat/completions"
                .formatted(server.getAddress().getPort());
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }
}
