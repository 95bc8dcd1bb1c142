package org.waggle.trackers.wandb;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.OneLine;
import org.waggle.common.failure.RunException;
import org.waggle.common.failure.Secrets;
import org.waggle.common.storage.JarText;
import org.waggle.executor.call.guard.Background;
import org.waggle.executor.host.hub.HubEnvironment;

/** A Python process that runs {@code wandb_client.py}. Each call and each reply is a line of JSON. */
final class Client implements AutoCloseable {
    private static final ObjectMapper JSON = new ObjectMapper();

    /** Timeout for the script's response. It exceeds the 90 s after which {@code wandb.init} gives up. */
    private static final int REPLY_SECONDS = 120;

    private static final int EXIT_SECONDS = 30;

    private final Process process;
    private final PrintWriter calls;

    private Client(String python, Map<String, String> variables) {
        try {
            // On stderr, wandb prints the run's URL, or how to sync an offline run.
            ProcessBuilder builder = new ProcessBuilder(python, "-c", JarText.of(Client.class, "wandb_client.py"))
                    .redirectError(ProcessBuilder.Redirect.INHERIT);
            builder.environment().clear();
            builder.environment().putAll(variables);
            process = builder.start();
            calls = new PrintWriter(process.outputWriter(StandardCharsets.UTF_8), true);
        } catch (IOException e) {
            throw new RunException(FailureKind.INPUT, OneLine.of(e), e);
        }
    }

    /** Starts the script with the first Python interpreter on the driver that has wandb installed. */
    static Client start() {
        HubEnvironment environment = HubEnvironment.current();
        List<String> pythons = Stream.concat(environment.pythons(), environment.program("python3").stream())
                .distinct()
                .toList();
        for (String python : pythons) {
            Client client = new Client(python, environment.variables());
            boolean isInstalled = false;
            try {
                isInstalled = client.call("load", Map.of()).asBoolean();
            } finally {
                if (!isInstalled) {
                    client.close();
                }
            }
            if (isInstalled) {
                return client;
            }
        }
        throw RunException.input(
                "the driver's Python lacks the package wandb (run: %s -m pip install wandb, or set WAGGLE_PYTHON)",
                pythons.isEmpty() ? "python3" : pythons.get(0));
    }

    /**
     * Calls a method of the script and returns its result.
     *
     * @throws RunException of kind INPUT if trying again cannot help
     */
    JsonNode call(String method, Map<String, ?> arguments) {
        JsonNode call = JSON.valueToTree(List.of(method, arguments));
        // Reading from a pipe can neither time out nor be interrupted.
        FutureTask<JsonNode> exchange = new FutureTask<>(() -> {
            calls.println(call);
            return JSON.readTree(Objects.requireNonNull(
                    process.inputReader(StandardCharsets.UTF_8).readLine()));
        });
        Background.daemons("wandb-call").newThread(exchange).start();
        JsonNode reply = await(exchange);
        if (reply.has("error")) {
            throw new RunException(
                    reply.path("temporary").asBoolean() ? FailureKind.LOST : FailureKind.INPUT,
                    Secrets.redact(reply.path("error").asText()));
        }
        return reply.path("result");
    }

    private JsonNode await(FutureTask<JsonNode> exchange) {
        try {
            return exchange.get(REPLY_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException e) {
            process.destroy();
            throw new RunException(FailureKind.LOST, "its Python client does not answer", e);
        } catch (InterruptedException e) {
            process.destroy();
            throw RunException.interrupted(FailureKind.STOPPED, "Stopped", e);
        }
    }

    /** Stops the process, after giving it some time to upload pending data. */
    @Override
    public void close() {
        calls.close();
        try {
            process.waitFor(EXIT_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            process.destroy();
        }
    }
}
