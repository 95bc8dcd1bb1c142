package org.waggle.trackers.mlflow;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.waggle.common.failure.RunException;
import org.waggle.common.spi.TrackedRun;

/**
 * The MLflow run that a run folder logs to, with its state at the time it was opened.
 *
 * @param id the MLflow run id
 * @param artifacts its artifact URI
 * @param newest last logged step of each metric
 */
record ServerRun(String id, String artifacts, Map<String, Long> newest, Map<String, String> tags) {
    /** File in the run folder that stores MLflow run ids by server URL and experiment. */
    static final String FILE = "mlflow.json";

    private static final int MAX_PARAMETERS = 100;
    private static final int LONGEST_VALUE = 6000;
    private static final String RUN_ID = "run_id";
    private static final String EXPERIMENT_ID = "experiment_id";

    /** Name of the tag that marks an MLflow run as the logging target of a Waggle run folder. */
    private static final String OWNER = "waggle.run";

    /**
     * Where a run folder starts logging.
     *
     * @param experiment name of the experiment
     * @param experimentId overrides the name
     * @param runId an existing run; overrides both
     */
    record Target(String experiment, Optional<String> experimentId, Optional<String> runId) {}

    /**
     * Reopens the MLflow run recorded in the folder if it still exists. Otherwise adopts the target's run or creates
     * one.
     */
    static ServerRun opened(Server server, Target target, TrackedRun run) {
        ObjectNode ids = run.files().read(FILE).map(ServerRun::parsed).orElseGet(Server.JSON::createObjectNode);
        String key = server.address() + " " + target.experiment();
        Optional<JsonNode> known =
                Optional.of(ids.path(key).asText()).filter(id -> !id.isEmpty()).flatMap(id -> active(server, id));
        JsonNode opened = known.or(() -> target.runId().map(id -> adopted(server, id, run)))
                .orElseGet(() -> created(server, experimentId(server, target), run, Map.of()));
        String id = opened.path("info").path(RUN_ID).asText();
        if (known.isPresent() || target.runId().isPresent()) {
            server.post("runs/update", Server.about(id).put("status", "RUNNING"));
        }
        if (known.isEmpty()) {
            run.files().write(FILE, ids.put(key, id).toPrettyString());
        }
        JsonNode data = opened.path("data");
        sendParameters(server, id, run, texts(data.path("params")));
        Map<String, Long> newest = new HashMap<>();
        data.path("metrics")
                .forEach(metric -> newest.put(
                        metric.path("key").asText(), metric.path("step").asLong()));
        return new ServerRun(id, opened.path("info").path("artifact_uri").asText(), newest, texts(data.path("tags")));
    }

    private static ObjectNode parsed(String text) {
        try {
            return (ObjectNode) Server.JSON.readTree(text);
        } catch (JsonProcessingException | ClassCastException e) {
            throw RunException.input(
                    "Cannot read %s of the run folder (delete it to begin a new run on the server)", FILE);
        }
    }

    private static Optional<JsonNode> active(Server server, String id) {
        return server.find("runs/get", RUN_ID, id)
                .map(found -> found.path("run"))
                .filter(found ->
                        found.path("info").path("lifecycle_stage").asText().equals("active"));
    }

    /**
     * Adopts an existing MLflow run. Later run folders, such as the arms of a comparison, get child runs so their steps
     * do not collide.
     */
    private static JsonNode adopted(Server server, String id, TrackedRun run) {
        JsonNode found = active(server, id)
                .orElseThrow(() ->
                        RunException.input("Invalid MLFLOW_RUN_ID: %s (must be a run that exists on the server)", id));
        if (texts(found.path("data").path("tags")).containsKey(OWNER)) {
            return created(
                    server, found.path("info").path(EXPERIMENT_ID).asText(), run, Map.of("mlflow.parentRunId", id));
        }
        server.tag(id, OWNER, run.name());
        return found;
    }

    private static String experimentId(Server server, Target target) {
        return target.experimentId()
                .or(() -> server.find("experiments/get-by-name", "experiment_name", target.experiment())
                        .map(found ->
                                found.path("experiment").path(EXPERIMENT_ID).asText()))
                .orElseGet(() -> server.post(
                                "experiments/create",
                                Server.JSON.createObjectNode().put("name", target.experiment()))
                        .path(EXPERIMENT_ID)
                        .asText());
    }

    private static JsonNode created(Server server, String experimentId, TrackedRun run, Map<String, String> extraTags) {
        ObjectNode body = Server.JSON
                .createObjectNode()
                .put(EXPERIMENT_ID, experimentId)
                .put("run_name", run.name())
                .put("start_time", Instant.now().toEpochMilli());
        ArrayNode tags = body.putArray("tags");
        extraTags.forEach((key, value) -> tags.addObject().put("key", key).put("value", value));
        tags.addObject().put("key", OWNER).put("value", run.name());
        tags.addObject().put("key", "mlflow.source.name").put("value", "waggle");
        tags.addObject().put("key", "mlflow.user").put("value", System.getProperty("user.name", ""));
        return server.post("runs/create", body).path("run");
    }

    private static void sendParameters(Server server, String id, TrackedRun run, Map<String, String> there) {
        Map<String, String> missing = new TreeMap<>();
        run.parameters().forEach((key, value) -> missing.put(MetricNames.allowed(key), value));
        missing.keySet().removeAll(there.keySet());
        List<ObjectNode> parameters = missing.entrySet().stream()
                .map(parameter -> Server.JSON
                        .createObjectNode()
                        .put("key", parameter.getKey())
                        .put("value", truncate(parameter.getValue())))
                .toList();
        server.log(id, "params", parameters, MAX_PARAMETERS);
    }

    private static String truncate(String value) {
        return value.substring(0, Math.min(LONGEST_VALUE, value.length()));
    }

    private static Map<String, String> texts(JsonNode pairs) {
        Map<String, String> texts = new HashMap<>();
        pairs.forEach(
                pair -> texts.put(pair.path("key").asText(), pair.path("value").asText()));
        return texts;
    }
}
