package org.waggle.trackers.mlflow;

import java.io.InputStream;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.common.spi.TrackedModel;

/**
 * Uploads a run's final model to its artifacts, where MLflow 2 and 3 both load and register it.
 *
 * <p>A registered version only points to these files. So once the run has one, a later model gets another folder.
 */
record ModelUpload(Server server, ServerRun run, Artifacts artifacts) {
    private static final Logger LOG = LoggerFactory.getLogger(ModelUpload.class);
    private static final String STEP = "waggle.model";
    static final String URI = "waggle.model.uri";

    private record Renamed(String path, TrackedModel.File file) implements TrackedModel.File {
        @Override
        public long bytes() {
            return file.bytes();
        }

        @Override
        public InputStream open() {
            return file.open();
        }
    }

    void send(TrackedModel model) {
        String step = "after step " + model.step();
        boolean isSame = step.equals(run.tags().get(STEP));
        if (isSame && !UploadMigration.lacksMetadata(run)) {
            return;
        }
        String suffix = !isSame && run.tags().containsKey(STEP) && mayBeRegistered() ? "-step-" + model.step() : "";
        model.files().forEach(file -> artifacts.write(new Renamed(file.path().replaceFirst("/", suffix + "/"), file)));
        model.signatures().forEach((name, signature) -> describe(name + suffix, new ModelMetadata(signature)));
        String uris = model.files().stream()
                .map(file -> "runs:/%s/%s".formatted(run.id(), file.path().replaceFirst("/.*", suffix)))
                .distinct()
                .collect(Collectors.joining(" "));
        server.tag(run.id(), URI, uris);
        server.tag(run.id(), STEP, step);
        if (!suffix.isEmpty()) {
            LOG.warn("The new model is {} in MLflow, so that registered versions keep their weights", uris);
        }
    }

    /** Writes {@code MLmodel} last, so that an interrupted upload to a new folder is no model. */
    private void describe(String folder, ModelMetadata metadata) {
        metadata.environment().forEach((name, text) -> artifacts.write(folder + "/" + name, text));
        String json = metadata.mlModel(run.id(), folder);
        artifacts.write(folder + "/MLmodel", json);
        server.post(
                "runs/log-model",
                Server.JSON.createObjectNode().put("run_id", run.id()).put("model_json", json));
    }

    private boolean mayBeRegistered() {
        try {
            return server.find("model-versions/search", "filter", "run_id='%s'".formatted(run.id()))
                    .filter(found -> !found.path("model_versions").isEmpty())
                    .isPresent();
        } catch (RunException e) {
            if (e.kind() != FailureKind.INPUT) {
                throw e;
            }
            // The registry is elsewhere, or closed to these credentials.
            return true;
        }
    }
}
