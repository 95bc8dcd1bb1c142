package org.waggle.trackers.wandb;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Map;
import org.waggle.common.spi.RunEnd;
import org.waggle.common.spi.TrackedRun;
import org.waggle.common.spi.TrackedSample;
import org.waggle.common.spi.TrackedStep;
import org.waggle.common.spi.TrackerFiles;
import org.waggle.common.spi.TrackingSession;

/**
 * Logs each step to Weights and Biases only once, since a logged step cannot be replaced. A file in the run folder
 * records the wandb run and how far logging has got.
 */
final class WandbSession implements TrackingSession {
    private static final String FILE = "wandb/run.json";
    private static final String STEP = "step";
    private static final String SAMPLES = "samples";

    private final TrackerFiles files;
    private final Client client;
    private final ObjectNode sent;

    WandbSession(Wandb settings, TrackedRun run, Client client) {
        this.files = run.files();
        this.client = client;
        this.sent = (ObjectNode) client.call(
                "open",
                Map.of(
                        "recipe",
                                Map.of(
                                        "project",
                                        settings.project(),
                                        "entity",
                                        settings.entity(),
                                        "name",
                                        settings.name()),
                        "folder", run.name(),
                        "config", run.parameters(),
                        "stored", files.read(FILE).orElse("{}")));
        files.write(FILE, sent.toString());
    }

    @Override
    public void steps(List<TrackedStep> steps) {
        for (TrackedStep step : steps) {
            if (step.number() > sent.path(STEP).asInt()) {
                client.call("log", Map.of(STEP, step.number(), "numbers", step.numbers()));
                files.write(FILE, sent.put(STEP, step.number()).toString());
            }
        }
    }

    @Override
    public void samples(int step, List<TrackedSample> samples) {
        if (step > sent.path(SAMPLES).asInt()) {
            client.call("log_samples", Map.of(STEP, step, SAMPLES, samples));
            files.write(FILE, sent.put(SAMPLES, step).toString());
        }
    }

    @Override
    public void end(RunEnd end) {
        client.call("end", Map.of("how", end.name()));
    }

    @Override
    public void close() {
        client.close();
    }
}
