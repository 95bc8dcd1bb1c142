package org.waggle.trackers.mlflow;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.waggle.common.failure.RunException;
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

    private final Server server;
    private final ServerRun run;
    private final TrackerFiles files;
    private final Map<String, Long> newest;
    private @Nullable SampleTable table;

    MlflowSession(Server server, ServerRun run, TrackerFiles files) {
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
                String usual = MetricNames.allowed(name);
                String key = newest.containsKey(MetricNames.flat(usual)) ? MetricNames.flat(usual) : usual;
                if (!newest.containsKey(key) && MetricNames.nests(key, newest.keySet())) {
                    flush(metrics);
                    newest.put(logNested(step, key, number), (long) step.number());
                } else if (newest.getOrDefault(key, 0L) < step.number()) {
                    newest.put(key, (long) step.number());
                    metrics.add(metric(step, key, number));
                }
            });
        }
        flush(metrics);
    }

    private void flush(List<ObjectNode> metrics) {
        server.log(run.id(), "metrics", metrics, MAX_METRICS);
        metrics.clear();
    }

    /**
     * Logs the first value of a metric, and returns the name that the server took. A file store, the default of MLflow
     * 2, cannot hold both {@code a} and {@code a/b}, and says so only by quoting ENOTDIR or EISDIR.
     */
    private String logNested(TrackedStep step, String key, double number) {
        try {
            server.log(run.id(), "metrics", List.of(metric(step, key, number)), 1);
            return key;
        } catch (RunException e) {
            if (!String.valueOf(e.getMessage()).matches(".*\\[Errno 2[01]].*")) {
                throw e;
            }
            server.log(run.id(), "metrics", List.of(metric(step, MetricNames.flat(key), number)), 1);
            return MetricNames.flat(key);
        }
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
        SampleTable rows = table;
        if (rows == null) {
            rows = new SampleTable(isListed() ? artifacts().read(TABLE) : "{}");
            table = rows;
        }
        if (!rows.has(step)) {
            rows.add(step, samples);
            artifacts().write(TABLE, rows.toJson());
            server.tag(run.id(), TABLES, tables());
        }
    }

    @Override
    public void model(TrackedModel model) {
        new ModelUpload(server, run, artifacts()).send(model);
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
                Server.about(run.id())
                        .put("status", status)
                        .put("end_time", Instant.now().toEpochMilli()));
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
