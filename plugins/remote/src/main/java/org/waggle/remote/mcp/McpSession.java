package org.waggle.remote.mcp;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.modelcontextprotocol.client.McpAsyncClient;
import io.modelcontextprotocol.client.McpClient;
import io.modelcontextprotocol.json.McpJsonMapper;
import io.modelcontextprotocol.json.jackson2.JacksonMcpJsonMapper;
import io.modelcontextprotocol.json.schema.JsonSchemaValidator.ValidationResponse;
import io.modelcontextprotocol.spec.McpError;
import io.modelcontextprotocol.spec.McpSchema;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeoutException;
import org.waggle.common.data.ToolCall;
import org.waggle.common.episode.Chats;
import org.waggle.common.failure.RunException;
import org.waggle.common.spi.ResourceFiles;
import org.waggle.common.storage.Json;
import org.waggle.executor.call.guard.Background;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/** A client's session with one MCP server, for any number of threads. Every wait is bounded by the timeout. */
final class McpSession implements AutoCloseable {
    private static final McpJsonMapper JSON = new JacksonMcpJsonMapper(new ObjectMapper());

    private final Mcp settings;
    private final Duration timeout;
    private final Connection connection;
    private final CancellingTransport transport;
    private final McpAsyncClient client;
    private final Sinks.One<String> lost = Sinks.one();
    private final CompletableFuture<List<McpSchema.Tool>> tools;
    private volatile boolean failed;

    /** Starts to connect, without waiting. */
    McpSession(Mcp settings) {
        this.settings = settings;
        this.timeout = Duration.ofSeconds(settings.timeoutSeconds());
        this.connection = settings.command().isEmpty()
                ? new HttpConnection(settings.service(), JSON)
                : new StdioConnection(ResourceFiles.command(settings.command()), JSON);
        var unused = connection.lost().thenAccept(lost::tryEmitValue);
        this.transport = new CancellingTransport(connection.transport());
        this.client = McpClient.async(transport)
                .clientInfo(McpSchema.Implementation.builder("waggle", "1").build())
                .initializationTimeout(timeout)
                .requestTimeout(timeout)
                // Results are passed on as text. The SDK's own validator needs a json-schema-validator newer than ours.
                .enableCallToolSchemaCaching(false)
                .jsonSchemaValidator((schema, content) -> ValidationResponse.asValid(Json.line(content)))
                .build();
        this.tools = bounded("start", listedTools().timeout(timeout));
    }

    /**
     * Lists the tools of all pages, up to a cursor that is absent or repeated. The SDK's own listing stops at an empty
     * cursor, which is a valid one, and never stops at a repeated one.
     */
    private Mono<List<McpSchema.Tool>> listedTools() {
        Set<String> seen = ConcurrentHashMap.newKeySet();
        return client.listTools(McpSchema.FIRST_PAGE)
                .expand(page ->
                        Mono.justOrEmpty(page.nextCursor()).filter(seen::add).flatMap(this::page))
                .flatMapIterable(McpSchema.ListToolsResult::tools)
                .collectList();
    }

    /** Requests a further page of tools. A server that rejects its own empty cursor meant it as the end. */
    private Mono<McpSchema.ListToolsResult> page(String cursor) {
        return client.listTools(cursor).onErrorComplete(error -> cursor.isEmpty() && error instanceof McpError);
    }

    /** Returns the schemas of the recipe's tools. */
    List<String> toolSchemas() {
        Map<String, String> offered = new LinkedHashMap<>();
        for (McpSchema.Tool tool : Background.await(tools)) {
            String description = Objects.requireNonNullElse(tool.description(), "");
            offered.put(tool.name(), Chats.toolSchema(tool.name(), description, Json.line(tool.inputSchema())));
        }
        if (offered.isEmpty()) {
            throw RunException.input("Cannot use MCP server %s: it has no tools", connection.name());
        }
        if (!offered.keySet().containsAll(settings.tools())) {
            throw RunException.input(
                    "Invalid tools: %s (MCP server %s has %s)", settings.tools(), connection.name(), offered.keySet());
        }
        return settings.tools().isEmpty()
                ? List.copyOf(offered.values())
                : settings.tools().stream().map(offered::get).toList();
    }

    /**
     * Calls a tool. The tool's own errors and rejected arguments are results.
     *
     * @throws RunException if the server does not respond, or reports a failure of its own
     */
    ToolResult call(ToolCall call) {
        Background.await(tools);
        McpSchema.CallToolRequest request = McpSchema.CallToolRequest.builder(call.name())
                .arguments(JSON, call.arguments())
                .build();
        String action = "call %s on".formatted(call.name());
        Mono<ToolResult> result = transport
                .cancelledOnTimeout(request, client.callTool(request).timeout(timeout))
                .map(ToolResult::of)
                .map(returned -> returned.isError()
                        ? observed(action, returned.text())
                        : new ToolResult(connection.redactResult(returned.text()), false))
                .onErrorResume(McpError.class, error -> rejected(action, error));
        return Background.await(bounded(action, result));
    }

    /** Returns a tool's error without its secrets, unless it is a failure of the server. */
    private ToolResult observed(String action, String error) {
        String redacted = connection.redact(error);
        settings.serverFailures().reason(redacted).ifPresent(reason -> {
            throw failure(action, reason);
        });
        return new ToolResult(redacted, true);
    }

    /**
     * Converts an invalid-parameters error to a tool result that the policy observes. Any other protocol error becomes
     * a failure.
     */
    private Mono<ToolResult> rejected(String action, McpError error) {
        int code = error.getJsonRpcError().code();
        return code == McpSchema.ErrorCodes.INVALID_PARAMS
                ? Mono.just(new ToolResult(connection.describe(error), true))
                : Mono.error(failure(action, "error %d: %s".formatted(code, connection.describe(error))));
    }

    /**
     * Runs a request, failing it as soon as the connection is lost. Any failure marks the session as failed, except an
     * error response, after which the server still works and keeps its state.
     */
    private <T> CompletableFuture<T> bounded(String action, Mono<T> request) {
        Mono<T> loss = lost.asMono().flatMap(reason -> Mono.error(failure(action, reason)));
        return Mono.firstWithSignal(loss, request.single())
                .onErrorMap(thrown -> !(thrown instanceof RunException), thrown -> {
                    failed = true;
                    return failure(action, reason(thrown));
                })
                .toFuture();
    }

    private String reason(Throwable thrown) {
        return McpError.findRootCause(thrown) instanceof TimeoutException
                ? "no response within %d s (timeout-seconds)".formatted(timeout.toSeconds())
                : connection.describe(thrown);
    }

    private RunException failure(String action, String reason) {
        return RunException.input("Cannot %s MCP server %s: %s", action, connection.name(), reason);
    }

    /** Returns whether the server has listed its tools. */
    boolean hasStarted() {
        return tools.isDone() && !tools.isCompletedExceptionally();
    }

    /** Returns whether the server has died or left a request without a response. */
    boolean hasFailed() {
        return failed || connection.lost().isDone();
    }

    /** Closes the connection, which is the SDK client's only resource. */
    @Override
    public void close() {
        connection.close();
    }
}
