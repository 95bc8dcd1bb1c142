package org.waggle.trackers.mlflow;

/** Validates MLflow server URLs. */
final class ServerUrl {
    static final String DATABRICKS = "databricks";
    static final String RULE = "must be an http:// or https:// URL, or databricks; credentials belong in"
            + " MLFLOW_TRACKING_USERNAME and MLFLOW_TRACKING_PASSWORD";

    private ServerUrl() {}

    static boolean isOne(String text) {
        return text.matches("https?://[A-Za-z0-9.:\\[\\]_-]+(/[^\\s?#]*)?");
    }
}
