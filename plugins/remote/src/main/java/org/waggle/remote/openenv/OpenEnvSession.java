package org.waggle.remote.openenv;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpTimeoutException;
import java.net.http.WebSocket;
import java.net.http.WebSocketHandshakeException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.waggle.common.failure.OneLine;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.Json;
import org.waggle.executor.call.guard.Background;
import org.waggle.executor.call.http.Service;

/** A WebSocket to an OpenEnv server, which keeps one environment instance for it. Requests go one at a time. */
final class OpenEnvSession implements AutoCloseable {
    private static final Set<String> FAILED_TO_START = Set.of("FACTORY_ERROR", "SESSION_ERROR");
    private static final Duration CLOSING = Duration.ofSeconds(2);

    private final Service service;
    private final Inbox inbox;
    private final WebSocket socket;
    private final Runnable onClose;
    private final AtomicBoolean closed = new AtomicBoolean();
    private CompletableFuture<WebSocket> sent;

    private OpenEnvSession(Service service, Runnable onClose) {
        this.service = service;
        this.onClose = onClose;
        this.inbox = new Inbox();
        this.socket = connect(service, inbox);
        this.sent = CompletableFuture.completedFuture(socket);
    }

    /**
     * Opens a session; empty if the server is at capacity.
     *
     * @param onClose runs when the session has freed its place on the server
     */
    static Optional<OpenEnvSession> tryOpen(Service service, Runnable onClose) {
        OpenEnvSession session = new OpenEnvSession(service, onClose);
        boolean admitted = false;
        try {
            admitted = session.isAdmitted();
            return admitted ? Optional.of(session) : Optional.empty();
        } finally {
            if (!admitted) {
                session.socket.abort();
            }
        }
    }

    /**
     * Returns whether the server has capacity for this session. The server announces only refusals, so this probes with
     * a state request, which is quicker than a reset. It is no failure if there is no state yet.
     */
    private boolean isAdmitted() {
        JsonNode response = exchange(message("state"));
        if (FAILED_TO_START.contains(errorCode(response))) {
            String reason = response.path("data").path("message").asText();
            throw failure(service, "the environment did not start: " + service.excerpt(reason));
        }
        return !errorCode(response).equals("CAPACITY_REACHED");
    }

    private static WebSocket connect(Service service, Inbox inbox) {
        HttpRequest request = service.request().build();
        WebSocket.Builder builder =
                Service.client().newWebSocketBuilder().connectTimeout(Duration.ofSeconds(service.timeoutSeconds()));
        request.headers().map().forEach((name, values) -> values.forEach(value -> builder.header(name, value)));
        return Background.await(builder.buildAsync(endpoint(request.uri()), inbox)
                .exceptionally(thrown -> {
                    throw failure(service, reason(service, thrown.getCause() == null ? thrown : thrown.getCause()));
                }));
    }

    static URI endpoint(URI base) {
        return URI.create("%s://%s%s/ws%s"
                .formatted(
                        base.getScheme().replace("http", "ws"),
                        base.getRawAuthority(),
                        base.getRawPath().replaceFirst("(/ws)?/*$", ""),
                        base.getRawQuery() == null ? "" : "?" + base.getRawQuery()));
    }

    private static String reason(Service service, Throwable thrown) {
        if (thrown instanceof WebSocketHandshakeException refused) {
            return "the server returned status %d for its WebSocket /ws (check url and headers)"
                    .formatted(refused.getResponse().statusCode());
        }
        if (thrown instanceof HttpTimeoutException) {
            return "no connection within %d s (timeout-seconds)".formatted(service.timeoutSeconds());
        }
        return thrown instanceof ConnectException ? "no connection" : service.excerpt(OneLine.ofRoot(thrown));
    }

    /** Returns the response to a request, which may report an error. */
    JsonNode request(String type, ObjectNode data) {
        return exchange(message(type).set("data", data));
    }

    private JsonNode exchange(ObjectNode request) {
        send(request);
        String type = request.path("type").asText();
        Inbox.Entry entry = inbox.next(Duration.ofSeconds(service.timeoutSeconds()))
                .orElseGet(() ->
                        Inbox.Entry.end("none within %d s (timeout-seconds)".formatted(service.timeoutSeconds())));
        if (entry.isEnd()) {
            socket.abort();
            throw failure(service, "no response to %s: %s".formatted(type, service.excerpt(entry.text())));
        }
        return Json.tryParse(entry.text())
                .orElseThrow(() -> failure(
                        service, "the response to %s is not JSON: %s".formatted(type, service.excerpt(entry.text()))));
    }

    /**
     * Sends a request asynchronously. A failure appears in the inbox, after any error that the server sent before it
     * closed.
     */
    private void send(ObjectNode request) {
        sent = sent.thenCompose(open -> open.sendText(request.toString(), true));
    }

    private static ObjectNode message(String type) {
        return JsonNodeFactory.instance.objectNode().put("type", type);
    }

    /** Returns the code of an error response; empty for any other. */
    static String errorCode(JsonNode response) {
        return response.path("type").asText().equals("error")
                ? response.path("data").path("code").asText("UNKNOWN")
                : "";
    }

    static RunException failure(Service service, String reason) {
        return RunException.input("Cannot call %s: %s", service.name(), reason);
    }

    /**
     * Ends the session, and waits briefly for the server to close the socket, which shows that the session's capacity
     * is free again.
     */
    @Override
    public void close() {
        if (closed.getAndSet(true)) {
            return;
        }
        try {
            if (!socket.isInputClosed()) {
                send(message("close"));
                inbox.next(CLOSING);
            }
        } finally {
            socket.abort();
            onClose.run();
        }
    }
}
