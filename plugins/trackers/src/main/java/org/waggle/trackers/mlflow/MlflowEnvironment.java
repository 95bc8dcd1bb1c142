package org.waggle.trackers.mlflow;

import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.waggle.common.failure.RunException;
import org.waggle.common.failure.Secrets;
import org.waggle.common.storage.UserEnvironment;

/** The environment variables that MLflow's own client reads. The recipe's keys take precedence. */
record MlflowEnvironment(Map<String, String> variables) {
    private static final Logger LOG = LoggerFactory.getLogger(MlflowEnvironment.class);
    private static final String URI = "MLFLOW_TRACKING_URI";
    private static final String HOST = "DATABRICKS_HOST";
    private static final String EXPERIMENT = "MLFLOW_EXPERIMENT_NAME";

    /** Where {@code mlflow server} listens by default. */
    private static final String DEFAULT_URI = "http://127.0.0.1:5000";

    private static final List<String> UNSUPPORTED = List.of(
            "MLFLOW_TRACKING_INSECURE_TLS",
            "MLFLOW_TRACKING_CLIENT_CERT_PATH",
            "MLFLOW_TRACKING_AWS_SIGV4",
            "MLFLOW_TRACKING_AUTH");

    static MlflowEnvironment ofThisProcess() {
        return new MlflowEnvironment(UserEnvironment.current().variables());
    }

    String uri(Mlflow settings) {
        return settings.uri().isEmpty() ? variable(URI).orElse(DEFAULT_URI) : settings.uri();
    }

    /**
     * Returns a client for the server; nothing is sent yet.
     *
     * @throws RunException of kind INPUT if a variable is missing or invalid
     */
    Server server(Mlflow settings) {
        UNSUPPORTED.stream()
                .filter(name -> variable(name)
                        .filter(value -> !value.matches("(?i)false|0"))
                        .isPresent())
                .forEach(name -> LOG.warn("Ignoring {}: the MLflow tracker does not support it", name));
        String address = address(settings);
        Map<String, String> headers = new TreeMap<>();
        authorization(settings).ifPresent(value -> headers.put("Authorization", value));
        variable("MLFLOW_WORKSPACE").ifPresent(name -> headers.put("X-MLFLOW-WORKSPACE", name.strip()));
        return new Server(
                address, headers, variable(ServerCertificates.VARIABLE).map(ServerCertificates::trusting));
    }

    ServerRun.Target target(Mlflow settings, String recipe) {
        Optional<String> name =
                settings.experiment().isEmpty() ? variable(EXPERIMENT) : Optional.of(settings.experiment());
        String experiment = name.orElse(recipe);
        return new ServerRun.Target(
                isDatabricks(settings) && !experiment.startsWith("/") ? "/Shared/" + experiment : experiment,
                name.isPresent() ? Optional.empty() : variable("MLFLOW_EXPERIMENT_ID"),
                variable("MLFLOW_RUN_ID"));
    }

    private String address(Mlflow settings) {
        boolean isDatabricks = isDatabricks(settings);
        String uri = isDatabricks ? databricks(HOST).replaceFirst("^(?!\\w+://)", "https://") : uri(settings);
        if (!ServerUrl.isOne(uri)) {
            throw RunException.input(
                    "Invalid %s: %s (%s)", isDatabricks ? HOST : URI, Secrets.redactUrl(uri), ServerUrl.RULE);
        }
        return uri.replaceFirst("/+$", "");
    }

    private Optional<String> authorization(Mlflow settings) {
        if (isDatabricks(settings)) {
            return Optional.of("Bearer " + databricks("DATABRICKS_TOKEN"));
        }
        Optional<String> basic = variable("MLFLOW_TRACKING_USERNAME")
                .map(user -> user + ":" + variable("MLFLOW_TRACKING_PASSWORD").orElse(""))
                .map(pair -> "Basic " + Base64.getEncoder().encodeToString(pair.getBytes(StandardCharsets.UTF_8)));
        return basic.or(() -> variable("MLFLOW_TRACKING_TOKEN").map(token -> "Bearer " + token.strip()));
    }

    private boolean isDatabricks(Mlflow settings) {
        return uri(settings).equals(ServerUrl.DATABRICKS);
    }

    private String databricks(String name) {
        return variable(name)
                .map(String::strip)
                .orElseThrow(() -> RunException.input(
                        "Missing value: %s (the tracking URI databricks needs it in the driver's environment)", name));
    }

    private Optional<String> variable(String name) {
        return Optional.ofNullable(variables.get(name)).filter(value -> !value.isBlank());
    }
}
