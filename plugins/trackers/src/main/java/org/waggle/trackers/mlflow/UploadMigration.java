package org.waggle.trackers.mlflow;

/** Earlier releases uploaded a model's weights alone, which MLflow cannot load. Such a model is uploaded again. */
final class UploadMigration {
    private UploadMigration() {}

    /** Returns whether the model that a run has uploaded lacks MLflow's metadata. */
    static boolean lacksMetadata(ServerRun run) {
        return !run.tags().containsKey(ModelUpload.URI);
    }
}
