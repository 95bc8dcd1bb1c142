package org.waggle.remote.mcp;

import io.modelcontextprotocol.json.McpJsonMapper;
import io.modelcontextprotocol.json.TypeRef;
import io.modelcontextprotocol.spec.McpClientTransport;
import io.modelcontextprotocol.spec.McpSchema;
import io.modelcontextprotocol.spec.McpSchema.JSONRPCMessage;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.waggle.common.failure.CommandSecrets;
import org.waggle.common.failure.OneLine;
import org.waggle.common.failure.Secrets;
import reactor.core.publisher.Mono;

/**
 * MCP over the standard streams of a child process. The SDK's own stdio transport hides the process, so it can neither
 * report its death nor kill it; it also rejects concurrent requests and decodes with the platform's charset.
 */
final class StdioConnection implements Connection, McpClientTransport {
    private static final Logger LOG = LoggerFactory.getLogger(StdioConnection.class);

    private final String name;
    private final McpJsonMapper json;
    private final AtomicBoolean warned = new AtomicBoolean();
    private volatile Consumer<JSONRPCMessage> receiver = message -> {};
    private final ServerProcess process;

    StdioConnection(List<String> command, McpJsonMapper json) {
        this.name = Secrets.redact(String.join(" ", CommandSecrets.redact(command)));
        this.json = json;
        this.process = new ServerProcess(command, this::receive);
    }

    private void receive(String line) {
        JSONRPCMessage message;
        try {
            message = McpSchema.deserializeJsonRpcMessage(json, line);
        } catch (IOException | RuntimeException e) {
            if (!line.isBlank() && !warned.getAndSet(true)) {
                LOG.warn(
                        "Skipping output of MCP server {} that is not JSON-RPC; it should log to standard error", name);
            }
            return;
        }
        receiver.accept(message);
    }

    @Override
    public Mono<Void> connect(Function<Mono<JSONRPCMessage>, Mono<JSONRPCMessage>> handler) {
        receiver = message -> handler.apply(Mono.just(message)).subscribe();
        return Mono.empty();
    }

    @Override
    public Mono<Void> sendMessage(JSONRPCMessage message) {
        return Mono.fromCallable(() -> json.writeValueAsString(message))
                .doOnNext(process::send)
                .then();
    }

    @Override
    public <T> T unmarshalFrom(Object data, TypeRef<T> type) {
        return json.convertValue(data, type);
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public McpClientTransport transport() {
        return this;
    }

    @Override
    public CompletableFuture<String> lost() {
        return process.lost();
    }

    @Override
    public String redact(String text) {
        return process.redact(text);
    }

    @Override
    public String redactResult(String text) {
        return process.redactResult(text);
    }

    @Override
    public String describe(Throwable failure) {
        return "%.400s".formatted(redact(OneLine.ofRoot(failure)));
    }

    @Override
    public Mono<Void> closeGracefully() {
        return Mono.fromRunnable(this::close);
    }

    @Override
    public void close() {
        process.close();
    }
}
