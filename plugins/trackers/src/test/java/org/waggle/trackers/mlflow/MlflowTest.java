package org.waggle.trackers.mlflow;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.common.spi.RunEnd;
import org.waggle.common.spi.TrackedModel;
import org.waggle.common.spi.TrackedSample;
import org.waggle.common.spi.TrackedStep;
import org.waggle.common.spi.TrackingSession;
import org.waggle.trackers.KeptFiles;

@Tag("slow")
class MlflowTest {
    private static final TrackedSample SAMPLE =
            new TrackedSample("1+1=", "3", "2", 0, new TreeMap<>(Map.of("exact", 0.0)));

    private final KeptFiles files = new KeptFiles();
    private final FakeServer server = new FakeServer();

    MlflowTest() throws IOException {}

    @AfterEach
    void stop() {
        server.close();
    }

    private TrackingSession opened(String... variables) {
        Map<String, String> environment = new TreeMap<>();
        for (int i = 0; i < variables.length; i += 2) {
            environment.put(variables[i], variables[i + 1]);
        }
        return new Mlflow(server.uri(), "", true, true).open(files.run(0), new MlflowEnvironment(environment));
    }

    private static TrackedStep step(int number, String name, double value) {
        return new TrackedStep(number, Instant.EPOCH, Map.of(name, value));
    }

    private static TrackedModel model(int step) {
        return new TrackedModel(
                step,
                List.of(new TrackedModel.File() {
                    @Override
                    public String path() {
                        return "policy/config.json";
                    }

                    @Override
                    public long bytes() {
                        return 4;
                    }

                    @Override
                    public InputStream open() {
                        return new ByteArrayInputStream("{\"a\"".getBytes(UTF_8));
                    }
                }),
                Map.of());
    }

    @Test
    void aRunHasItsNumbersParametersAndEnd() {
        TrackingSession session = opened();
        assertThat(server.run.path("status").asText()).isNotEqualTo("FINISHED");
        session.steps(List.of(step(1, "reward/mean", 0.25), step(2, "eval/held-out/pass@1", Double.NaN)));
        session.end(RunEnd.FINISHED);

        assertThat(server.experiment).isEqualTo("bees");
        assertThat(server.run.path("run_name").asText()).isEqualTo("bees-2");
        assertThat(server.parameters).isEqualTo(Map.of("seed", "1"));
        assertThat(server.metrics).containsExactly("1 reward/mean 0.25", "2 eval/held-out/pass_1 \"NaN\"");
        assertThat(server.run.path("status").asText()).isEqualTo("FINISHED");
        assertThat(server.calls.stream().filter("POST log-batch"::equals)).hasSize(2);
    }

    @Test
    void aResumedRunIsTheSameOneAndGetsOnlyWhatItLacks() {
        TrackingSession before = opened();
        before.steps(List.of(step(1, "loss", 3), step(2, "loss", 2)));
        before.samples(2, List.of(SAMPLE));
        before.end(RunEnd.FAILED);
        assertThat(server.run.path("status").asText()).isEqualTo("FAILED");

        TrackingSession after = opened();
        assertThat(server.run.path("status").asText()).isEqualTo("RUNNING");
        after.steps(List.of(step(1, "loss", 3), step(2, "loss", 2), step(3, "loss", 1)));
        after.samples(2, List.of(SAMPLE));
        after.samples(3, List.of(SAMPLE));

        assertThat(server.metrics).containsExactly("1 loss 3.0", "2 loss 2.0", "3 loss 1.0");
        assertThat(server.calls.stream().filter("POST create"::equals)).hasSize(2);
        assertThat(server.artifacts)
                .isEqualTo(Map.of(
                        "samples.json",
                        "{\"columns\":[\"step\",\"prompt\",\"completion\",\"answer\",\"reward\",\"rewards\"],"
                                + "\"data\":[[2,\"1+1=\",\"3\",\"2\",0.0,\"exact 0.0\"],"
                                + "[3,\"1+1=\",\"3\",\"2\",0.0,\"exact 0.0\"]]}"));
    }

    @Test
    void aRunThatWasDeletedOnTheServerBeginsAnew() {
        opened();
        server.run.put("lifecycle_stage", "deleted");

        opened().end(RunEnd.STOPPED);

        assertThat(server.calls.stream().filter("POST create"::equals)).hasSize(3);
        assertThat(server.run.path("status").asText()).isEqualTo("KILLED");
    }

    @Test
    void theModelIsSentOnce() {
        opened().model(model(9));
        assertThat(server.artifacts).isEqualTo(Map.of("policy/config.json", "{\"a\""));

        server.artifacts.clear();
        opened().model(model(9));
        assertThat(server.artifacts).isEmpty();
    }

    @Test
    void aLaterModelReplacesTheEarlierOneUnlessThatIsRegistered() {
        opened().model(model(1));
        opened().model(model(2));
        assertThat(server.tags).containsEntry("waggle.model.uri", "runs:/r1/policy");

        server.versions = "{\"model_versions\": [{}]}";
        server.artifacts.clear();
        opened().model(model(3));
        assertThat(server.artifacts).containsOnlyKeys("policy-step-3/config.json");
        assertThat(server.tags).containsEntry("waggle.model.uri", "runs:/r1/policy-step-3");
    }

    @Test
    void aModelThatAnEarlierReleaseUploadedIsSentAgain() {
        server.tags.put("waggle.model", "after step 9");

        opened().model(model(9));

        assertThat(server.artifacts).containsOnlyKeys("policy/config.json");
    }

    @ParameterizedTest
    @CsvSource({"false, std/exact", "true, std.exact"})
    void aMetricBelowAnotherIsRenamedOnlyForAFileStore(boolean isFileStore, String name) {
        server.isFileStore = isFileStore;

        opened().steps(List.of(step(1, "std", 1), step(1, "std/exact", 2)));
        opened().steps(List.of(step(1, "std/exact", 2), step(2, "std/exact", 3)));

        assertThat(server.metrics).containsExactly("1 std 1.0", "1 " + name + " 2.0", "2 " + name + " 3.0");
    }

    @Test
    void theRecipesExperimentComesBeforeTheEnvironments() {
        new Mlflow(server.uri(), "hive", false, false)
                .open(files.run(0), new MlflowEnvironment(Map.of("MLFLOW_EXPERIMENT_NAME", "other")));

        assertThat(server.experiment).isEqualTo("hive");
    }

    @Test
    void manyNumbersGoInSeveralCalls() {
        TrackingSession session = opened();
        session.steps(IntStream.rangeClosed(1, 1001)
                .mapToObj(step -> step(step, "loss", 1))
                .toList());

        assertThat(server.metrics).hasSize(1001);
        // The first is of the parameters.
        assertThat(server.calls.stream().filter("POST log-batch"::equals)).hasSize(3);
    }

    @Test
    void environmentVariablesSayWhoAsksAndWhatTheRecipeLeavesOpen() {
        opened("MLFLOW_TRACKING_TOKEN", "honey", "MLFLOW_EXPERIMENT_NAME", "hive");
        assertThat(server.authorization).isEqualTo("Bearer honey");
        assertThat(server.experiment).isEqualTo("hive");

        // "bee:honey"
        opened("MLFLOW_TRACKING_USERNAME", "bee", "MLFLOW_TRACKING_PASSWORD", "honey");
        assertThat(server.authorization).isEqualTo("Basic YmVlOmhvbmV5");

        MlflowEnvironment around = new MlflowEnvironment(Map.of("MLFLOW_TRACKING_URI", "http://127.0.0.1:5001/"));
        assertThat(around.server(new Mlflow("", "", true, true)).address()).isEqualTo("http://127.0.0.1:5001");
        assertThat(around.server(new Mlflow("http://127.0.0.1:5002", "", true, true))
                        .address())
                .isEqualTo("http://127.0.0.1:5002");
        assertThat(new MlflowEnvironment(Map.of())
                        .server(new Mlflow("", "", true, true))
                        .address())
                .isEqualTo("http://127.0.0.1:5000");
        assertThatThrownBy(() -> new MlflowEnvironment(Map.of("MLFLOW_TRACKING_URI", "sqlite:///m.db"))
                        .server(new Mlflow("", "", true, true))
                        .address())
                .hasMessage("Invalid MLFLOW_TRACKING_URI: sqlite:///m.db (" + ServerUrl.RULE + ")");
    }

    @ParameterizedTest
    @CsvSource({
        "400, INPUT,    : no bees",
        "401, INPUT,    ' (give the driver MLFLOW_TRACKING_TOKEN, DATABRICKS_TOKEN, or MLFLOW_TRACKING_USERNAME and MLFLOW_TRACKING_PASSWORD)'",
        "429, RESOURCE, : no bees",
        "503, RESOURCE, : no bees"
    })
    void onlyWhatMayHelpIsWorthAnotherTry(int status, FailureKind kind, String reason) {
        TrackingSession session = opened();
        server.refusal = status;

        assertThatThrownBy(() -> session.end(RunEnd.FINISHED))
                .isInstanceOfSatisfying(
                        RunException.class, e -> assertThat(e.kind()).isEqualTo(kind))
                .hasMessage("HTTP %d from /api/2.0/mlflow/runs/update%s", status, reason);
    }

    @Test
    void aServerThatTakesOnlyPresignedUploadsSaysSo() {
        TrackingSession session = opened();
        server.refusal = 403;
        // The fields of MLflow 3.19's reply.
        server.error = """
                {"error_code": "PERMISSION_DENIED", "message": "Upload directly.", "artifacts_presigned_only": true}""";

        assertThatThrownBy(() -> session.model(model(1)))
                .hasMessageContaining("policy/config.json: Upload directly. (Waggle cannot use presigned URLs")
                .hasMessageNotContaining("MLFLOW_TRACKING_TOKEN");
    }

    @ParameterizedTest
    @CsvSource({
        "MLFLOW_TRACKING_TOKEN,    honey, 'Bearer honey',                    'Bearer ***'",
        "MLFLOW_TRACKING_USERNAME, bee,   'YmVlOmhvbmV5 bee:honey or honey', '*** *** or ***'"
    })
    void aRefusalShowsMlflowsMessageWithoutCredentials(String variable, String value, String echo, String shown) {
        TrackingSession session = opened(variable, value, "MLFLOW_TRACKING_PASSWORD", "honey");
        server.refusal = 403;
        server.error = "{\"error_code\": \"PERMISSION_DENIED\", \"message\": \"%s may not\"}".formatted(echo);

        assertThatThrownBy(() -> session.end(RunEnd.FINISHED))
                .hasMessageContaining("runs/update: %s may not (give the driver".formatted(shown));
    }

    @ParameterizedTest
    @CsvSource({"<html>Cookie: honey</html>", "'{\"message\": \"Cookie: honey\"}'", "''"})
    void aProxysRefusalIsNotShown(String body) {
        TrackingSession session = opened();
        server.refusal = 403;
        server.error = body;

        assertThatThrownBy(() -> session.end(RunEnd.FINISHED))
                .hasMessageStartingWith("HTTP 403 from /api/2.0/mlflow/runs/update (give the driver");
    }

    @Test
    void aServerThatIsAwayIsWorthAnotherTry() {
        server.close();

        assertThatThrownBy(this::opened)
                .isInstanceOfSatisfying(
                        RunException.class, e -> assertThat(e.kind()).isEqualTo(FailureKind.RESOURCE))
                .hasMessage("connection failed");
    }

    @Test
    void artifactsThatTheServerDoesNotProxyAreWrittenDirectly() {
        server.artifactUri = "s3://hive/7/r1/artifacts";
        opened().samples(1, List.of(SAMPLE));
        TrackingSession resumed = opened();
        resumed.samples(22, List.of(SAMPLE));
        resumed.model(model(22));

        KeptFiles root = files.at(server.artifactUri);
        assertThat(root.names()).containsExactly("samples.json", "policy/config.json");
        assertThat(root.read("samples.json").orElseThrow()).contains("[1,", "[22,");
        assertThat(server.artifacts).isEmpty();
    }

    @Test
    void databricksUsesItsOwnVariablesAndAbsoluteExperimentNames() {
        server.artifactUri = "dbfs:/databricks/mlflow-tracking/7/r1/artifacts";
        Mlflow tracker = new Mlflow("databricks", "", true, true);
        TrackingSession session = tracker.open(
                files.run(0),
                new MlflowEnvironment(Map.of("DATABRICKS_HOST", server.uri() + "/", "DATABRICKS_TOKEN", "honey")));

        assertThat(server.experiment).isEqualTo("/Shared/bees");
        assertThat(server.authorization).isEqualTo("Bearer honey");
        assertThatThrownBy(() -> session.model(model(1)))
                .hasMessageContaining("create the experiment with an artifact location");
        assertThatThrownBy(() -> tracker.open(files.run(0), new MlflowEnvironment(Map.of())))
                .hasMessageStartingWith("Missing value: DATABRICKS_HOST");
    }

    @Test
    void experimentIdAndWorkspaceComeFromTheEnvironment() {
        opened("MLFLOW_EXPERIMENT_ID", "42", "MLFLOW_WORKSPACE", "hive");

        assertThat(server.run.path("experiment_id").asText()).isEqualTo("42");
        assertThat(server.experiment).isEmpty();
        assertThat(server.workspace).isEqualTo("hive");
    }

    @Test
    void aGivenRunIsUsedOnceAndThenBecomesAParent() throws IOException {
        assertThatThrownBy(() -> opened("MLFLOW_RUN_ID", "r1")).hasMessageStartingWith("Invalid MLFLOW_RUN_ID: r1");
        server.run.put("run_id", "r1").put("lifecycle_stage", "active").put("artifact_uri", server.artifactUri);
        server.tags.put("mlflow.loggedArtifacts", "[{\"path\": \"own.json\"}]");

        opened("MLFLOW_RUN_ID", "r1").samples(1, List.of(SAMPLE));
        opened("MLFLOW_RUN_ID", "r1");
        assertThat(server.calls).doesNotContain("POST create");
        assertThat(FakeServer.JSON
                        .readTree(server.tags.get("mlflow.loggedArtifacts"))
                        .findValuesAsText("path"))
                .containsExactly("samples.json", "own.json");

        files.write(ServerRun.FILE, "{}");
        opened("MLFLOW_RUN_ID", "r1");
        assertThat(server.run.path("tags").findValuesAsText("key")).contains("mlflow.parentRunId");
    }

    @Test
    void aFileWithoutCertificatesIsRejected() {
        assertThatThrownBy(() -> opened(ServerCertificates.VARIABLE, "pom.xml"))
                .hasMessageStartingWith("Invalid MLFLOW_TRACKING_SERVER_CERT_PATH: pom.xml (must be a file of PEM");
    }

    @ParameterizedTest
    @CsvSource({
        "127.0.0.1:5000, 127.0.0.1:5000",
        "ftp://127.0.0.1, ftp://127.0.0.1",
        "http://bee:honey@127.0.0.1:5000, http://127.0.0.1:5000"
    })
    void anAddressThatIsNoneIsRefusedAndNoPasswordIsShown(String uri, String shown) {
        assertThatThrownBy(() -> new Mlflow(uri, "", true, true))
                .hasMessage("Invalid uri: %s (%s)", shown, ServerUrl.RULE);
    }
}
