package org.waggle.executor.rollout.vllm;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.failsafe.Failsafe;
import dev.failsafe.Timeout;
import dev.failsafe.TimeoutExceededException;
import java.io.Serializable;
import java.net.HttpURLConnection;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.RolloutsRecipe;
import org.waggle.common.storage.Json;
import org.waggle.executor.call.http.Service;

/** The HTTP API of one vLLM server. Every failure is a {@link RunException} that names the server. */
record VllmServer(String url, RolloutsRecipe.Vllm settings) implements Serializable {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final int RETRIES = 1;
    private static final int LISTING_SECONDS = 30;

    /**
     * The models of a server.
     *
     * @param contextLength its {@code --max-model-len}
     */
    record Listing(String base, int contextLength, List<String> adapters) {}

    Listing list() {
        Service service = service("/v1/models");
        JsonNode models = json(service, call(service::fetch, Math.min(LISTING_SECONDS, settings.timeoutSeconds())))
                .path("data");
        Map<Boolean, List<JsonNode>> byParent =
                Json.elements(models).collect(Collectors.partitioningBy(model -> model.hasNonNull("parent")));
        JsonNode base = byParent.getOrDefault(false, List.of()).stream()
                .findFirst()
                .orElseThrow(() -> failure("it lists no model"));
        return new Listing(
                base.path("id").asText(),
                base.path("max_model_len").asInt(Integer.MAX_VALUE),
                byParent.getOrDefault(true, List.of()).stream()
                        .map(model -> model.path("id").asText())
                        .toList());
    }

    void loadAdapter(String name, String folder) {
        Service service = service("/v1/load_lora_adapter");
        HttpResponse<String> response = post(service, Map.of("lora_name", name, "lora_path", folder));
        // Names are never reused, so an adapter that is already there is this one.
        if (response.statusCode() != HttpURLConnection.HTTP_OK
                && !list().adapters().contains(name)) {
            // The route exists only with the variable, with which several API servers refuse to start.
            String oneApiServer = response.statusCode() == HttpURLConnection.HTTP_NOT_FOUND
                    ? ", --api-server-count 1 if it is data-parallel"
                    : "";
            requireLoaded(
                    service,
                    response,
                    "VLLM_ALLOW_RUNTIME_LORA_UPDATING=1, --enable-lora" + oneApiServer
                            + ", a sufficient --max-lora-rank",
                    folder);
        }
    }

    void unloadAdapter(String name) {
        Service service = service("/v1/unload_lora_adapter");
        HttpResponse<String> response = post(service, Map.of("lora_name", name));
        if (response.statusCode() != HttpURLConnection.HTTP_NOT_FOUND) {
            service.body(response);
        }
    }

    /**
     * Pauses the server, clears its KV cache and reloads the weights. The cache takes nearly all free GPU memory, which
     * a reload can use only during such a pause.
     */
    void reloadWeights(String folder) {
        control("/pause?mode=abort&clear_cache=true", Map.of(), folder);
        try {
            control(
                    "/collective_rpc",
                    Map.of("method", "reload_weights", "kwargs", Map.of("weights_path", folder)),
                    folder);
        } finally {
            control("/resume", Map.of(), folder);
        }
    }

    private void control(String path, Map<String, Object> body, String folder) {
        Service service = service(path);
        requireLoaded(service, post(service, body), "VLLM_SERVER_DEV_MODE=1", folder);
    }

    /** Returns the only choice of a completions request. */
    JsonNode complete(Map<String, Object> request) {
        Service service = service("/v1/completions");
        return json(service, post(service, request)).path("choices").path(0);
    }

    RunException failure(String reason) {
        return new RunException(FailureKind.RESOURCE, "Cannot use %s: %s".formatted(url, reason));
    }

    private static void requireLoaded(Service service, HttpResponse<String> response, String options, String folder) {
        try {
            service.body(response);
        } catch (RunException e) {
            throw e.withSuffix(
                    " (the server needs %s and read access to %s; see rollouts.folder)".formatted(options, folder));
        }
    }

    private Service service(String path) {
        Map<String, String> headers =
                settings.apiKey().isEmpty() ? Map.of() : Map.of("Authorization", "Bearer " + settings.apiKey());
        // The time limit is on the whole call, so that a hanging server is not tried twice.
        return new Service(url + path, headers, Integer.MAX_VALUE, RETRIES);
    }

    private HttpResponse<String> post(Service service, Map<String, Object> body) {
        return call(() -> service.post(JSON.valueToTree(body).toString()), settings.timeoutSeconds());
    }

    private HttpResponse<String> call(Supplier<HttpResponse<String>> request, int seconds) {
        try {
            HttpResponse<String> response = Failsafe.with(Timeout.builder(Duration.ofSeconds(seconds))
                            .withInterrupt()
                            .build())
                    .get(() -> request.get());
            if (response.statusCode() == HttpURLConnection.HTTP_UNAUTHORIZED) {
                throw failure(
                        "it returned status 401 (rollouts.api-key must name an environment variable that holds its key)");
            }
            return response;
        } catch (TimeoutExceededException e) {
            throw failure("no response within %d s%s"
                    .formatted(seconds, seconds == settings.timeoutSeconds() ? " (rollouts.timeout-seconds)" : ""));
        }
    }

    private JsonNode json(Service service, HttpResponse<String> response) {
        try {
            return JSON.readTree(service.body(response));
        } catch (JsonProcessingException e) {
            throw failure("its response is not JSON: " + service.excerpt(response.body()));
        }
    }
}
