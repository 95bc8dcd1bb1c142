package org.waggle.trackers.mlflow;

/** What can be the address of a server. */
final class Address {
    static final String RULE = "must begin with http:// or https:// and a host; user and password go into"
            + " MLFLOW_TRACKING_USERNAME and MLFLOW_TRACKING_PASSWORD";

    private Address() {}

    static boolean isOne(String text) {
        return text.matches("https?://[A-Za-z0-9.:\\[\\]_-]+(/[^\\s?#]*)?");
    }
}
