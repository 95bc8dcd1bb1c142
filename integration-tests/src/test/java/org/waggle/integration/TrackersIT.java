package org.waggle.integration;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** A run that is shown elsewhere while it goes on. */
@ExtendWith(SharedSpark.class)
@Tag("slow")
class TrackersIT {
    /** Enough of an answer to whatever is asked. */
    private static final byte[] ANSWER =
            "{\"experiment\": {\"experiment_id\": \"0\"}, \"run\": {\"info\": {\"run_id\": \"r1\", \"artifact_uri\": \"mlflow-artifacts:/0/r1/artifacts\"}}}"
                    .getBytes(ISO_8859_1);

    private static final Pattern STEP = Pattern.compile("\"step\":(\\d+),\"value\"");

    private final List<String> calls = new CopyOnWriteArrayList<>();
    private final Map<String, byte[]> artifacts = new TreeMap<>();
    private final HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);

    @TempDir
    private Path folder;

    TrackersIT() throws IOException {
        server.createContext("/", this::answer);
        server.start();
    }

    private void answer(HttpExchange exchange) throws IOException {
        byte[] body = exchange.getRequestBody().readAllBytes();
        String path = exchange.getRequestURI().getPath();
        if (exchange.getRequestMethod().equals("PUT")) {
            artifacts.put(path.replaceFirst(".*/artifacts/", ""), body);
        } else {
            calls.add(path.replaceFirst(".*/mlflow/", "") + " " + new String(body, ISO_8859_1));
        }
        exchange.sendResponseHeaders(200, ANSWER.length);
        exchange.getResponseBody().write(ANSWER);
        exchange.close();
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    private Waggle.Outcome train(Path run) throws IOException {
        return train(run, ", samples: true", ", samples: true, model: true");
    }

    private Waggle.Outcome train(Path run, String tensorBoardKeys, String mlflowKeys) throws IOException {
        String trackers = "trackers=[{type: tensorboard%s}, {type: mlflow, uri: \"http://127.0.0.1:%d\"%s}]"
                .formatted(tensorBoardKeys, server.getAddress().getPort(), mlflowKeys);
        return Waggle.spark(
                "local[2]",
                "train",
                Waggle.tiny(folder),
                "--run",
                run.toString(),
                "--resume",
                "auto",
                "--set",
                trackers);
    }

    @Test
    void samplesAndTheModelLeaveOnlyOnRequest() throws IOException {
        RunFiles run = new RunFiles(folder.resolve("run"));

        Waggle.Outcome outcome = train(run.root(), "", "");

        assertThat(outcome.code()).as(outcome.err()).isZero();
        assertThat(calls).anyMatch(call -> call.contains("reward/mean"));
        assertThat(artifacts).isEmpty();
        try (Stream<Path> events = Files.list(run.root().resolve("tensorboard"))) {
            assertThat(Files.readString(events.findAny().orElseThrow(), ISO_8859_1))
                    .contains("reward/mean")
                    .doesNotContain("**completion**");
        }

        Waggle.Outcome asked =
                Waggle.spark("local[2]", "train", "--resume", run.root().toString(), "--set", "trackers[1].model=true");

        assertThat(asked.code()).as(asked.err()).isZero();
        assertThat(artifacts)
                .containsEntry("policy/model.safetensors", run.model(7))
                .doesNotContainKey("samples.json");
        assertThat(run.root().resolve("recipe.yaml")).content().contains("model: true");

        Waggle.Outcome withdrawn = train(run.root(), "", ", model: false");

        assertThat(withdrawn.code()).isNotZero();
        assertThat(withdrawn.err()).contains("differs from the one given in trackers[1].model");
    }

    @Test
    void everyStepSomeSamplesAndTheModelArrive() throws IOException {
        RunFiles run = new RunFiles(folder.resolve("run"));

        Waggle.Outcome outcome = train(run.root());

        assertThat(outcome.code()).as(outcome.err()).isZero();
        assertThat(outcome.out()).doesNotContain("hint: MLflow", "hint: TensorBoard");
        assertThat(calls.stream()
                        .flatMap(call -> STEP.matcher(call).results())
                        .map(step -> Integer.valueOf(step.group(1)))
                        .distinct())
                .containsExactly(1, 2, 3, 4, 5, 6, 7);
        assertThat(artifacts).containsEntry("policy/model.safetensors", run.model(7));
        assertThat(new String(artifacts.get("samples.json"), ISO_8859_1)).contains("[4,\"", "[7,\"", "\"likeness ");
        assertThat(calls.get(calls.size() - 1)).startsWith("runs/update").contains("\"status\":\"FINISHED\"");
        try (Stream<Path> events = Files.list(run.root().resolve("tensorboard"))) {
            assertThat(events.toList())
                    .singleElement()
                    .satisfies(file ->
                            assertThat(Files.readString(file, ISO_8859_1)).contains("reward/mean", "**completion**"));
        }
    }

    @Test
    void aTrackerThatIsAwayCostsAHintAndNoRun() throws IOException {
        RunFiles run = new RunFiles(folder.resolve("run"));
        server.stop(0);

        Waggle.Outcome outcome = train(run.root());

        assertThat(outcome.code()).as(outcome.err()).isZero();
        assertThat(run.steps()).containsExactly(1, 2, 3, 4, 5, 6, 7);
        assertThat(outcome.out().lines().filter(line -> line.startsWith("hint: ")))
                .filteredOn(line -> line.contains("is temporarily unavailable: connection failed ("))
                .hasSize(1);
        assertThat(outcome.out())
                .contains("[tracker-failure]")
                .contains("did not receive steps 1 to 7, samples, the model, the final status (send it with:"
                        + " waggle train --resume " + run.root() + ")\n");
    }
}
