package org.waggle.remote.mcp;

import io.modelcontextprotocol.json.TypeRef;
import io.modelcontextprotocol.spec.McpClientTransport;
import io.modelcontextprotocol.spec.McpSchema;
import io.modelcontextprotocol.spec.McpSchema.JSONRPCMessage;
import java.time.Duration;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import reactor.core.publisher.Mono;

/**
 * A transport that cancels timed-out tool calls on the server. The SDK neither cancels them nor exposes request ids.
 */
final class CancellingTransport implements McpClientTransport {
    private static final Duration SENDING = Duration.ofSeconds(2);

    private final McpClientTransport transport;

    /**
     * The request id of each pending call. Keys are compared by identity, since several episodes may make equal calls
     * at once.
     */
    private final Map<McpSchema.CallToolRequest, Object> ids = Collections.synchronizedMap(new IdentityHashMap<>());

    CancellingTransport(McpClientTransport transport) {
        this.transport = transport;
    }

    /** Returns the response to a call, which is cancelled on the server if it fails with a timeout. */
    <T> Mono<T> cancelledOnTimeout(McpSchema.CallToolRequest call, Mono<T> response) {
        return response.onErrorResume(
                        TimeoutException.class, timeout -> cancel(call).then(Mono.error(timeout)))
                .doFinally(signal -> ids.remove(call));
    }

    private Mono<Void> cancel(McpSchema.CallToolRequest call) {
        return Mono.justOrEmpty(ids.get(call))
                .map(id -> Map.of("requestId", id, "reason", "timeout"))
                .flatMap(params -> sendMessage(new McpSchema.JSONRPCNotification("notifications/cancelled", params)))
                .timeout(SENDING)
                .onErrorComplete();
    }

    @Override
    public Mono<Void> sendMessage(JSONRPCMessage message) {
        if (message instanceof McpSchema.JSONRPCRequest request
                && request.params() instanceof McpSchema.CallToolRequest call) {
            ids.put(call, request.id());
        }
        return transport.sendMessage(message);
    }

    @Override
    public Mono<Void> connect(Function<Mono<JSONRPCMessage>, Mono<JSONRPCMessage>> handler) {
        return transport.connect(handler);
    }

    @Override
    public void setExceptionHandler(Consumer<Throwable> handler) {
        transport.setExceptionHandler(handler);
    }

    @Override
    public Mono<Void> closeGracefully() {
        return transport.closeGracefully();
    }

    @Override
    public <T> T unmarshalFrom(Object data, TypeRef<T> type) {
        return transport.unmarshalFrom(data, type);
    }

    @Override
    public List<String> protocolVersions() {
        return transport.protocolVersions();
    }
}
