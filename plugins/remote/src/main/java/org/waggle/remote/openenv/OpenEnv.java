package org.waggle.remote.openenv;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;
import org.waggle.common.failure.Check;
import org.waggle.common.failure.RunException;
import org.waggle.common.spi.Environment;
import org.waggle.common.spi.Episode;
import org.waggle.executor.call.http.Service;
import org.waggle.executor.text.tokenizer.ReservedExtra;
import org.waggle.remote.ServerFailures;

/** An environment on an OpenEnv server. Each episode is one WebSocket session, since HTTP steps keep no state. */
@Doc("An environment on an OpenEnv server. Each episode is a session, and each turn a step.")
public record OpenEnv(
        @Doc("The server's http or https base URL; ${NAME} expands to an environment variable, as in headers.")
        String url,

        @Default("''")
        @Doc("The action's field that takes the turn's text. If empty, the policy writes the action as a JSON object.")
        String actionField,

        @Default("''")
        @Doc("The observation's field that the policy reads, with dots between nested fields. If empty, it reads all"
                + " fields except metadata as JSON, or else the task in the first metadata.")
        String observationField,

        @Default("{}") @Doc("Constant arguments of reset, besides the group's seed.")
        ObjectNode reset,

        @Default("[]") @Doc("Dataset columns that are passed to reset under their names.")
        List<String> resetColumns,

        @Default("{}")
        @Doc("Request headers. ${NAME} expands to an environment variable of the executor; use it for secrets.")
        Map<String, String> headers,

        @Default("60") @Doc("Timeout of each request in seconds, instead of engine.component-timeout-seconds.")
        int timeoutSeconds,

        @Default("600")
        @Doc("A waiting episode fails when a full server has admitted none of its executor's for this many seconds.")
        int queueSeconds,

        @Default("true")
        @Doc("Whether the policy is offered the tools of an MCP environment. It is not if action-field is set.")
        boolean offerTools,

        @Default("outages") @Doc(ServerFailures.DOC) ServerFailures serverFailures)
        implements Environment {
    /** Exclusive upper bound of the seeds sent to the server, low enough for any random number generator. */
    private static final long SEEDS = 1L << 31;

    public OpenEnv {
        Service.checkAddress("url", url);
        headers = new Service(url, headers, timeoutSeconds, 0).headers();
        resetColumns = List.copyOf(resetColumns);
        Check.that(queueSeconds >= 1, "queue-seconds", queueSeconds, "must be >= 1");
    }

    @Override
    public boolean actsOnServer() {
        return true;
    }

    @Override
    public Episode open(Problem problem, Seed group, int sample) {
        ObjectNode arguments = resetArguments(problem, group);
        OpenEnvSession session = admitted();
        try {
            return new OpenEnvEpisode(new OpenEnvMessages(this), session, problem, arguments);
        } catch (RuntimeException e) {
            session.close();
            throw e;
        }
    }

    ObjectNode resetArguments(Problem problem, Seed group) {
        ObjectNode arguments = JsonNodeFactory.instance.objectNode().put("seed", group.below(SEEDS));
        arguments.setAll(reset);
        JsonNode typed = ReservedExtra.json(problem, ReservedExtra.COLUMNS);
        for (String column : resetColumns) {
            if (typed.has(column)) {
                arguments.set(column, typed.get(column));
            } else if (problem.extra().containsKey(column)) {
                arguments.put(column, problem.extra().get(column));
            } else {
                throw RunException.input("Missing value: column %s (reset-columns names it)", column);
            }
        }
        return arguments;
    }

    /** Opens a session, once the server has room for it. */
    OpenEnvSession admitted() {
        SessionQueue queue = SessionQueue.of(url);
        return queue.admit(() -> OpenEnvSession.tryOpen(service(), queue::released), Duration.ofSeconds(queueSeconds))
                .orElseThrow(() -> RunException.input(
                        "Cannot call %s: the server stayed at capacity for %d s (raise its max_concurrent_envs, or"
                                + " queue-seconds)",
                        service().name(), queueSeconds));
    }

    Service service() {
        return new Service(url, headers, timeoutSeconds, 0);
    }

    @Override
    public boolean hasTimeLimit() {
        return false;
    }

    @Override
    public boolean takesSourceColumns() {
        return !resetColumns.isEmpty();
    }

    @Override
    public Optional<List<String>> rewardNames() {
        return Optional.of(List.of(OpenEnvMessages.REWARD));
    }
}
