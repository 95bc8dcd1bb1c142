package org.waggle.code.sandbox;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.util.Map;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.Json;
import org.waggle.executor.call.http.Service;

/**
 * Runs programs through SandboxFusion's {@code /run_code}. The script that it sends is the sandbox's own server, with
 * one request as its input, so the tests have a process of their own there too.
 */
record RemoteRunner(Sandbox sandbox) implements Runner {
    private static final String ENDPOINT = "/run_code";
    private static final int RETRIES = 2;

    @Override
    public Result run(Request request) {
        String url = sandbox.url().contains(ENDPOINT)
                ? sandbox.url()
                : sandbox.url().replaceFirst("/*(\\?|$)", ENDPOINT + "$1");
        Service service = new Service(url, sandbox.headers(), sandbox.deadlineSeconds(), RETRIES);
        String body = Json.line(Map.of(
                "language",
                "python",
                "code",
                Protocol.SCRIPT,
                "stdin",
                Protocol.opening(sandbox, request) + Protocol.request(sandbox, request),
                "run_timeout",
                sandbox.deadlineSeconds()));
        try {
            Result result = post(service, body);
            return result.fault().isEmpty() ? result : post(service, body);
        } catch (RunException e) {
            if (e.kind() != FailureKind.INPUT) {
                throw e;
            }
            return Result.ofFault(String.valueOf(e.getMessage()));
        }
    }

    private static Result post(Service service, String request) {
        String response = service.body(service.post(request));
        JsonNode run = Json.tryParse(response).orElse(MissingNode.getInstance()).path("run_result");
        String reason = run.path("stderr").asText("").strip().lines().reduce(response, (earlier, later) -> later);
        return run.path("stdout")
                .asText("")
                .lines()
                .flatMap(line -> Protocol.answer(line).stream())
                .findFirst()
                .orElseGet(() ->
                        Result.ofFault("%s returned no result: %s".formatted(service.name(), service.excerpt(reason))));
    }
}
