package org.waggle.remote.mcp;

import org.waggle.common.data.Chat;
import org.waggle.common.data.Observation;
import org.waggle.common.data.ToolCall;
import org.waggle.common.spi.ToolEpisode;

/** An episode whose tools run on an MCP server. */
final class McpEpisode extends ToolEpisode {
    private final SessionLease lease;

    McpEpisode(Chat opening, SessionLease lease) {
        super(opening);
        this.lease = lease;
    }

    @Override
    protected Observation call(ToolCall call) {
        ToolResult result = lease.session().call(call);
        return result.isError() ? error(call, result.text()) : Observation.result(call.name(), result.text());
    }

    @Override
    public void close() {
        lease.close();
    }
}
