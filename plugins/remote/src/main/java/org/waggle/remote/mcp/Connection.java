package org.waggle.remote.mcp;

import io.modelcontextprotocol.spec.McpClientTransport;
import java.util.concurrent.CompletableFuture;

/** A connection to an MCP server, over HTTP or stdio. */
sealed interface Connection extends AutoCloseable permits HttpConnection, StdioConnection {
    /** Returns the server's name for messages, without secrets. */
    String name();

    McpClientTransport transport();

    /** Completes with the reason once the server is known to be unusable. */
    CompletableFuture<String> lost();

    /** Masks the secrets that the server was given in a text from it. */
    String redact(String text);

    /** As {@link #redact}, for a result that is not marked as an error. */
    String redactResult(String text);

    /** Describes a failure of the transport, without secrets. */
    String describe(Throwable failure);

    @Override
    void close();
}
