package org.waggle.trackers.mlflow;

import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import org.waggle.common.failure.RunException;
import org.waggle.common.failure.Secrets;

/**
 * The environment variables that MLflow's own clients go by, for what a recipe leaves open and for what doesn't belong
 * into one.
 */
record Surroundings(Map<String, String> variables) {
    private static final String URI = "MLFLOW_TRACKING_URI";

    /** Where {@code mlflow server} listens unless told otherwise. */
    private static final String USUAL = "http://127.0.0.1:5000";

    static Surroundings ofThisProcess() {
        return new Surroundings(System.getenv());
    }

    String uri(String said) {
        return said.isEmpty() ? variable(URI).orElse(USUAL) : said;
    }

    /**
     * The address that calls begin with.
     *
     * @throws RunException of kind INPUT if it is no server's
     */
    String address(String said) {
        String uri = uri(said);
        if (!Address.isOne(uri)) {
            throw RunException.input("Invalid %s: %s (%s)", URI, Secrets.redactUrl(uri), Address.RULE);
        }
        return uri.replaceFirst("/+$", "");
    }

    String experiment(String said, String otherwise) {
        return said.isEmpty() ? variable("MLFLOW_EXPERIMENT_NAME").orElse(otherwise) : said;
    }

    /** The header that says who is asking, if that is known. */
    Optional<String> authorization() {
        Optional<String> basic = variable("MLFLOW_TRACKING_USERNAME")
                .map(user -> user + ":" + variable("MLFLOW_TRACKING_PASSWORD").orElse(""))
                .map(pair -> "Basic " + Base64.getEncoder().encodeToString(pair.getBytes(StandardCharsets.UTF_8)));
        return basic.or(() -> variable("MLFLOW_TRACKING_TOKEN").map(token -> "Bearer " + token));
    }

    private Optional<String> variable(String name) {
        return Optional.ofNullable(variables.get(name)).filter(value -> !value.isBlank());
    }
}
