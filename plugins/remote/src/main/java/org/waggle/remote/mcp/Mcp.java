package org.waggle.remote.mcp;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;
import org.waggle.common.episode.Chats;
import org.waggle.common.failure.Check;
import org.waggle.common.spi.Environment;
import org.waggle.common.spi.Episode;
import org.waggle.common.spi.Resource;
import org.waggle.executor.call.http.Service;
import org.waggle.remote.ServerFailures;

/** The tools of a Model Context Protocol server, over stdio or Streamable HTTP. */
@Doc("The tools of an MCP server. A turn without a tool call ends the episode.")
public record Mcp(
        @Default("[]")
        @Resource(Resource.Kind.COMMAND)
        @Doc("The program and arguments of a stdio server, which executors start. Set this or url.")
        List<String> command,

        @Default("''")
        @Doc("The endpoint of a Streamable HTTP server; ${NAME} expands to an environment variable, as in headers.")
        String url,

        @Default("{}")
        @Doc("Request headers for url. ${NAME} expands to an environment variable of the executor; use it for secrets.")
        Map<String, String> headers,

        @Default("[]") @Doc("The tools that the policy may call, in this order; empty for all.")
        List<String> tools,

        @Default("false")
        @Doc("Whether an executor's episodes share one process or session. Set true for tools that keep no state.")
        boolean shared,

        @Default("60")
        @Doc("Timeout of the start and of each call in seconds, instead of engine.component-timeout-seconds.")
        int timeoutSeconds,

        @Default("outages") @Doc(ServerFailures.DOC) ServerFailures serverFailures)
        implements Environment {
    /** Requires exactly one of a command and a URL. */
    public Mcp {
        command = List.copyOf(command);
        tools = List.copyOf(tools);
        headers = new Service(url, headers, timeoutSeconds, 0).headers();
        if (command.isEmpty()) {
            Check.that(!url.isEmpty(), "command", command, "must name the server's program, unless url is set");
            Service.checkAddress("url", url);
        } else {
            Check.that(url.isEmpty(), "command", command, "must not be set together with url");
            Check.that(headers.isEmpty(), "command", command, "must not be set together with headers");
        }
        Check.that(tools.stream().distinct().count() == tools.size(), "tools", tools, "must not repeat a name");
    }

    @Override
    public boolean actsOnServer() {
        return true;
    }

    @Override
    public Episode open(Problem problem, Seed group, int sample) {
        SessionLease lease = new SessionLease(this);
        try {
            return new McpEpisode(
                    Chats.withTools(Chats.of(problem), lease.session().toolSchemas()), lease);
        } catch (RuntimeException e) {
            lease.close();
            throw e;
        }
    }

    Service service() {
        return new Service(url, headers, timeoutSeconds, 0);
    }

    @Override
    public boolean hasTimeLimit() {
        return false;
    }

    @Override
    public Optional<List<String>> rewardNames() {
        return Optional.of(List.of());
    }
}
