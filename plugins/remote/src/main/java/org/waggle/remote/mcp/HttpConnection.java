package org.waggle.remote.mcp;

import io.modelcontextprotocol.client.transport.HttpClientStreamableHttpTransport;
import io.modelcontextprotocol.client.transport.McpHttpClientTransportAuthorizationException;
import io.modelcontextprotocol.json.McpJsonMapper;
import io.modelcontextprotocol.spec.McpClientTransport;
import java.lang.reflect.Proxy;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.waggle.common.failure.OneLine;
import org.waggle.executor.call.http.Service;

/** A session on a Streamable HTTP server. */
final class HttpConnection implements Connection {
    private static final Duration CLOSING = Duration.ofSeconds(2);

    private final Service service;
    private final McpClientTransport transport;
    private final CompletableFuture<String> lost = new CompletableFuture<>();

    HttpConnection(Service service, McpJsonMapper json) {
        HttpRequest.Builder request = service.request();
        URI uri = request.build().uri();
        String path = uri.getRawPath().isEmpty() ? "/" : uri.getRawPath();
        this.service = service;
        this.transport = HttpClientStreamableHttpTransport.builder(uri.getScheme() + "://" + uri.getRawAuthority())
                .endpoint(uri.getRawQuery() == null ? path : path + "?" + uri.getRawQuery())
                .requestBuilder(request)
                .clientBuilder(sharedClient())
                .jsonMapper(json)
                .maxResponseSize(Service.MAX_RESPONSE_SIZE)
                .build();
    }

    /**
     * Returns a builder that always yields the shared HTTP client. The SDK would build a client per session, and Java
     * 17 frees a client's thread and sockets only on garbage collection.
     */
    private static HttpClient.Builder sharedClient() {
        return (HttpClient.Builder) Proxy.newProxyInstance(
                HttpConnection.class.getClassLoader(),
                new Class<?>[] {HttpClient.Builder.class},
                (builder, method, arguments) -> method.getName().equals("build") ? Service.client() : builder);
    }

    @Override
    public String name() {
        return service.name();
    }

    @Override
    public McpClientTransport transport() {
        return transport;
    }

    @Override
    public CompletableFuture<String> lost() {
        return lost;
    }

    @Override
    public String redact(String text) {
        return service.redact(text);
    }

    @Override
    public String redactResult(String text) {
        return service.redactResult(text);
    }

    @Override
    public String describe(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof McpHttpClientTransportAuthorizationException refused) {
                return "status %d (check headers)"
                        .formatted(refused.getResponseInfo().statusCode());
            }
            if (cause instanceof ConnectException) {
                return "no connection";
            }
        }
        return service.excerpt(OneLine.ofRoot(failure));
    }

    /** Ends the session on the server, if that still responds. */
    @Override
    public void close() {
        transport
                .closeGracefully()
                .timeout(CLOSING)
                .onErrorComplete()
                .toFuture()
                .join();
    }
}
