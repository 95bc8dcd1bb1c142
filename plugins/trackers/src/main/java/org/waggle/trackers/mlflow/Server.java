package org.waggle.trackers.mlflow;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublisher;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.HttpTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLHandshakeException;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.OneLine;
import org.waggle.common.failure.RunException;
import org.waggle.common.failure.Secrets;
import org.waggle.common.spi.TrackedModel;

/**
 * A client for MLflow's REST API. A rejected request throws a {@link RunException} of kind INPUT and should not be
 * retried. Transient failures are of kind RESOURCE.
 */
final class Server {
    static final ObjectMapper JSON = new ObjectMapper();

    private static final String CALLS = "/api/2.0/mlflow/";
    static final String ARTIFACTS = "/api/2.0/mlflow-artifacts/artifacts/";
    private static final Duration PATIENCE = Duration.ofSeconds(20);
    private static final long MIN_BYTES_PER_SECOND = 1_000_000;
    private static final int LONGEST_REASON = 300;

    private final String address;
    private final Map<String, String> headers;
    private final HttpClient client;

    /**
     * Creates a client without contacting the server.
     *
     * @param address base URL, without a trailing slash
     * @param headers sent with every request
     * @param tls replaces the JVM's trusted certificates
     */
    Server(String address, Map<String, String> headers, Optional<SSLContext> tls) {
        this.address = address;
        this.headers = Map.copyOf(headers);
        HttpClient.Builder builder =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).connectTimeout(Duration.ofSeconds(5));
        tls.ifPresent(builder::sslContext);
        this.client = builder.build();
    }

    String address() {
        return address;
    }

    /** Sends a GET request; returns empty if the server reports that the resource does not exist. */
    Optional<JsonNode> find(String call, String key, String value) {
        String query = "?%s=%s".formatted(key, URLEncoder.encode(value, StandardCharsets.UTF_8));
        HttpResponse<String> response =
                sent(request(CALLS + call + query, PATIENCE).GET());
        return response.statusCode() == 404 && response.body().contains("RESOURCE_DOES_NOT_EXIST")
                ? Optional.empty()
                : Optional.of(json(accepted(response)));
    }

    /** Returns the body of a request about a run. */
    static ObjectNode about(String run) {
        return JSON.createObjectNode().put("run_id", run);
    }

    JsonNode post(String call, ObjectNode body) {
        HttpRequest.Builder request = request(CALLS + call, PATIENCE).header("Content-Type", "application/json");
        return json(accepted(sent(request.POST(BodyPublishers.ofString(body.toString())))));
    }

    /**
     * Logs entries to a run in batches of up to {@code maxAtOnce}, the server's limit.
     *
     * @param kind {@code metrics} or {@code params}
     */
    void log(String run, String kind, List<ObjectNode> things, int maxAtOnce) {
        for (int from = 0; from < things.size(); from += maxAtOnce) {
            ObjectNode body = about(run);
            body.putArray(kind).addAll(things.subList(from, Math.min(from + maxAtOnce, things.size())));
            post("runs/log-batch", body);
        }
    }

    void tag(String run, String key, String value) {
        post("runs/set-tag", about(run).put("key", key).put("value", value));
    }

    String artifact(String path) {
        return accepted(sent(request(ARTIFACTS + encoded(path), PATIENCE).GET()));
    }

    void putArtifact(String path, String text) {
        put(path, BodyPublishers.ofString(text), PATIENCE);
    }

    void putArtifact(String path, TrackedModel.File file) {
        BodyPublisher body = file.bytes() == 0
                ? BodyPublishers.noBody()
                : BodyPublishers.fromPublisher(BodyPublishers.ofInputStream(file::open), file.bytes());
        put(path, body, PATIENCE.plusSeconds(file.bytes() / MIN_BYTES_PER_SECOND));
    }

    private void put(String path, BodyPublisher body, Duration patience) {
        accepted(sent(request(ARTIFACTS + encoded(path), patience)
                .header("Content-Type", "application/octet-stream")
                .PUT(body)));
    }

    private static String encoded(String path) {
        return URLEncoder.encode(path, StandardCharsets.UTF_8)
                .replace("+", "%20")
                .replace("%2F", "/");
    }

    private HttpRequest.Builder request(String path, Duration patience) {
        HttpRequest.Builder request =
                HttpRequest.newBuilder(URI.create(address + path)).timeout(patience);
        headers.forEach(request::setHeader);
        return request;
    }

    private HttpResponse<String> sent(HttpRequest.Builder request) {
        try {
            return client.send(request.build(), BodyHandlers.ofString());
        } catch (IOException e) {
            throw new RunException(FailureKind.RESOURCE, lack(e), e);
        } catch (InterruptedException e) {
            throw RunException.interrupted(FailureKind.RESOURCE, "the request was interrupted", e);
        }
    }

    private static String lack(IOException failure) {
        if (failure instanceof HttpTimeoutException) {
            return "the request timed out";
        }
        if (failure instanceof SSLHandshakeException) {
            return "the TLS handshake failed (for a private CA, set %s): %s"
                    .formatted(ServerCertificates.VARIABLE, OneLine.of(failure));
        }
        return failure instanceof ConnectException
                ? "connection failed"
                : "the connection broke (%s)".formatted(OneLine.of(failure));
    }

    private String accepted(HttpResponse<String> response) {
        int status = response.statusCode();
        if (status / 100 == 2) {
            return response.body();
        }
        // Timeouts (408) and rate limits (429) are transient.
        boolean isRefused = status / 100 < 5 && status != 408 && status != 429;
        throw new RunException(
                isRefused ? FailureKind.INPUT : FailureKind.RESOURCE,
                "HTTP %d from %s%s"
                        .formatted(status, response.request().uri().getPath(), reason(status, response.body())));
    }

    private String reason(int status, String body) {
        JsonNode error;
        try {
            error = JSON.readTree(body);
        } catch (JsonProcessingException e) {
            return status == 404 ? " (is it an MLflow server?)" : advice(status, MissingNode.getInstance());
        }
        // A 401 is about the credentials, and a 403 that is not MLflow's may be a proxy's copy of the request.
        boolean isShown = status != 401 && (status != 403 || error.has("error_code"));
        String message = isShown ? withoutCredentials(error.path("message").asText()) : "";
        return (message.isEmpty() ? "" : ": " + message.substring(0, Math.min(LONGEST_REASON, message.length())))
                + advice(status, error);
    }

    private static String advice(int status, JsonNode error) {
        if (error.path("artifacts_presigned_only").asBoolean()) {
            return " (Waggle cannot use presigned URLs: start the server without MLFLOW_ARTIFACTS_PRESIGNED_ONLY, or give the experiment an artifact location that Spark can write to)";
        }
        return status == 401 || status == 403
                ? " (give the driver MLFLOW_TRACKING_TOKEN, DATABRICKS_TOKEN, or MLFLOW_TRACKING_USERNAME and MLFLOW_TRACKING_PASSWORD)"
                : "";
    }

    /** Masks the token, or the password both as it was sent and as the server has decoded it. */
    private String withoutCredentials(String message) {
        String authorization = headers.getOrDefault("Authorization", "");
        String sent = authorization.substring(authorization.indexOf(' ') + 1);
        String pair = authorization.startsWith("Basic ")
                ? new String(Base64.getDecoder().decode(sent), StandardCharsets.UTF_8)
                : "";
        List<String> secrets = List.of(sent, pair, pair.substring(pair.indexOf(':') + 1));
        return OneLine.of(Secrets.redact(Secrets.mask(message, secrets)));
    }

    private static JsonNode json(String body) {
        try {
            return JSON.readTree(body);
        } catch (JsonProcessingException e) {
            throw new RunException(FailureKind.INPUT, "the response is not JSON (is it an MLflow server?)", e);
        }
    }
}
