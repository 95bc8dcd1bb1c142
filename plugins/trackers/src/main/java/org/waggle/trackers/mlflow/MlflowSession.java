package org.waggle.trackers.mlflow;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.waggle.common.spi.RunEnd;
import org.waggle.common.spi.TrackedModel;
import org.waggle.common.spi.TrackedSample;
import org.waggle.common.spi.TrackedStep;
import org.waggle.common.spi.TrackerFiles;
import org.waggle.common.spi.TrackingSession;

/**
 * Logs a run's metrics, samples and model to MLflow. Steps that the server already has are skipped, since a step
 * repeated after a resume gives the same values.
 */
final class MlflowSession implements TrackingSession {
    private static final int MAX_METRICS = 1000;
    private static final String TABLE = "samples.json";
    private static final String TABLES = "mlflow.loggedArtifacts";
    private static final String MODEL = "waggle.model";

    private final Mlflow settings;
    private final Server server;
    private final ServerRun run;
    private final TrackerFiles files;
    private final Map<String, Long> newest;
    private @Nullable SampleTable table;

    MlflowSession(Mlflow settings, Server server, ServerRun run, TrackerFiles files) {
        this.settings = settings;
        this.server = server;
        this.run = run;
        this.files = files;
        this.newest = new HashMap<>(run.newest());
    }

    @Override
    public void steps(List<TrackedStep> steps) {
        List<ObjectNode> metrics = new ArrayList<>();
        for (TrackedStep step : steps) {
            step.numbers().forEach((name, number) -> {
                String key = MetricNames.allowed(name);
                if (newest.getOrDefault(key, 0L) < step.number()) {
                    newest.put(key, (long) step.number());
                    metrics.add(metric(step, key, number));
                }
            });
        }
        server.log(run.id(), "metrics", metrics, MAX_METRICS);
    }

    private static ObjectNode metric(TrackedStep step, String key, double number) {
        ObjectNode metric = Server.JSON
                .createObjectNode()
                .put("key", key)
                .put("timestamp", step.ended().toEpochMilli())
                .put("step", step.number());
        return Double.isFinite(number) ? metric.put("value", number) : metric.put("value", Double.toString(number));
    }

    @Override
    public void samples(int step, List<TrackedSample> samples) {
        if (!settings.samples()) {
            return;
        }
        SampleTable rows = table;
        if (rows == null) {
            rows = new SampleTable(isListed() ? artifacts().read(TABLE) : "{}");
            table = rows;
        }
        if (!rows.has(step)) {
            rows.add(step, samples);
            artifacts().write(TABLE, rows.toJson());
            tag(TABLES, tables());
        }
    }

    @Override
    public void model(TrackedModel model) {
        String step = "after step " + model.step();
        if (settings.model() && !step.equals(run.tags().get(MODEL))) {
            model.files().forEach(artifacts()::write);
            tag(MODEL, step);
        }
    }

    @Override
    public void end(RunEnd end) {
        String status = switch (end) {
            case FINISHED -> "FINISHED";
            case FAILED -> "FAILED";
            case STOPPED -> "KILLED";
        };
        server.post(
                "runs/update",
                named().put("status", status).put("end_time", Instant.now().toEpochMilli()));
    }

    private void tag(String key, String value) {
        server.post("runs/set-tag", named().put("key", key).put("value", value));
    }

    private ObjectNode named() {
        return Server.JSON.createObjectNode().put("run_id", run.id());
    }

    private boolean isListed() {
        return run.tags().getOrDefault(TABLES, "").contains('"' + TABLE + '"');
    }

    /**
     * Returns the MLflow run's JSON list of logged tables, with the table of samples added. A run given by
     * MLFLOW_RUN_ID may already list other tables.
     */
    private String tables() {
        String listed = run.tags().getOrDefault(TABLES, "[]");
        String entry = "{\"path\": \"%s\", \"type\": \"table\"}".formatted(TABLE);
        return isListed() ? listed : listed.replaceFirst("\\[", "[" + entry + (listed.contains("{") ? ", " : ""));
    }

    private Artifacts artifacts() {
        return Artifacts.at(run.artifacts(), server, files);
    }
}
