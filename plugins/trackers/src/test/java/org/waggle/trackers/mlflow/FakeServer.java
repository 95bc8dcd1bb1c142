package org.waggle.trackers.mlflow;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A minimal in-memory MLflow server for one run. */
final class FakeServer implements AutoCloseable {
    static final ObjectMapper JSON = new ObjectMapper();

    private static final String ARTIFACTS = "/api/2.0/mlflow-artifacts/artifacts/7/r1/artifacts/";

    final ObjectNode run = JSON.createObjectNode();
    final List<String> calls = new ArrayList<>();
    final List<String> metrics = new ArrayList<>();
    final Map<String, String> parameters = new TreeMap<>();
    final Map<String, String> tags = new TreeMap<>();
    final Map<String, String> artifacts = new TreeMap<>();
    final Map<String, Long> newest = new TreeMap<>();
    String experiment = "";
    String authorization = "";
    String workspace = "";
    String artifactUri = "mlflow-artifacts:/7/r1/artifacts";
    String versions = "{}";
    boolean isFileStore;
    int refusal;
    String error = "{\"message\": \"no bees\"}";

    private final HttpServer server;

    FakeServer() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::answer);
        server.start();
    }

    String uri() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    private void answer(HttpExchange exchange) throws IOException {
        String body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
        String path = exchange.getRequestURI().getPath();
        calls.add(exchange.getRequestMethod() + " " + path.substring(path.lastIndexOf('/') + 1));
        authorization = String.valueOf(exchange.getRequestHeaders().getFirst("Authorization"));
        workspace = String.valueOf(exchange.getRequestHeaders().getFirst("X-MLFLOW-WORKSPACE"));
        String answer = refusal > 0
                ? error
                : path.startsWith(ARTIFACTS)
                        ? artifact(exchange.getRequestMethod(), path.substring(ARTIFACTS.length()), body)
                        : call(path.replace("/api/2.0/mlflow/", ""), body.isEmpty() ? "{}" : body);
        int status = refusal > 0 ? refusal : answer.contains("RESOURCE_DOES_NOT_EXIST") ? 404 : 200;
        exchange.sendResponseHeaders(answer.contains("[Errno") ? 500 : status, 0);
        exchange.getResponseBody().write(answer.getBytes(UTF_8));
        exchange.close();
    }

    private String artifact(String method, String path, String body) {
        if (method.equals("PUT")) {
            artifacts.put(path, body);
            return "{}";
        }
        return artifacts.getOrDefault(path, "RESOURCE_DOES_NOT_EXIST");
    }

    private String call(String name, String body) throws IOException {
        JsonNode value = JSON.readTree(body);
        return switch (name) {
            case "experiments/get-by-name" ->
                experiment.isEmpty()
                        ? "{\"error_code\": \"RESOURCE_DOES_NOT_EXIST\"}"
                        : "{\"experiment\": {\"experiment_id\": \"7\"}}";
            case "experiments/create" -> {
                experiment = value.path("name").asText();
                yield "{\"experiment_id\": \"7\"}";
            }
            case "runs/create" -> {
                run.put("run_id", "r1").put("lifecycle_stage", "active").put("artifact_uri", artifactUri);
                yield update(value);
            }
            case "runs/update" -> update(value);
            case "runs/get" -> run.isEmpty() ? "{\"error_code\": \"RESOURCE_DOES_NOT_EXIST\"}" : whole();
            case "runs/set-tag" -> {
                tags.put(value.path("key").asText(), value.path("value").asText());
                yield "{}";
            }
            case "model-versions/search" -> versions;
            case "runs/log-batch" -> log(value);
            default -> throw new IllegalStateException(name);
        };
    }

    private String update(JsonNode value) {
        run.setAll((ObjectNode) value);
        return whole();
    }

    private String log(JsonNode value) {
        if (isFileStore
                && value.path("metrics").findValuesAsText("key").stream()
                        .anyMatch(key -> newest.keySet().stream().anyMatch(file -> key.startsWith(file + "/")))) {
            return "{\"message\": \"[Errno 20] Not a directory\"}";
        }
        value.path("params")
                .forEach(one -> parameters.put(
                        one.path("key").asText(), one.path("value").asText()));
        value.path("metrics").forEach(one -> {
            metrics.add("%s %s %s".formatted(one.path("step"), one.path("key").asText(), one.path("value")));
            newest.put(one.path("key").asText(), one.path("step").asLong());
        });
        return "{}";
    }

    private String whole() {
        ObjectNode whole = JSON.createObjectNode();
        ObjectNode told = whole.putObject("run");
        told.set("info", run);
        ObjectNode data = told.putObject("data");
        ArrayNode latest = data.putArray("metrics");
        newest.forEach((key, step) -> latest.addObject().put("key", key).put("step", step));
        pairs(data.putArray("params"), parameters);
        pairs(data.putArray("tags"), tags);
        return whole.toString();
    }

    private static void pairs(ArrayNode list, Map<String, String> pairs) {
        pairs.forEach((key, value) -> list.addObject().put("key", key).put("value", value));
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
