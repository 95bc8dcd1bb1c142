package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpServer;
import java.awt.image.BufferedImage;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Base64;
import javax.imageio.ImageIO;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A flow model through the commands. The parity suite compares its numbers with diffusers'. */
@Tag("slow")
class DiffusionIT {
    private static final String MODEL = "{type: from-config, path: ../recipes/models/digits}";

    @TempDir
    private Path folder;

    private String recipe(String task, String reward, String phase) throws IOException {
        return Files.writeString(folder.resolve("recipe.yaml"), """
            models: {policy: %s}
            task: %s
            rewards: {main: %s}
            evaluators: {}
            engine: {lanes: 1, threads-per-lane: 1, rollout-lanes: 1, threads-per-rollout-lane: 1, shards: 1}
            phases: [{steps: 1, %s}]
            """.formatted(MODEL, task, reward, phase))
                .toString();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "type: raft, allocator: 2, sampler: {settings: {max-tokens: 2}}",
                "type: g2rpo, allocator: 4, sampler: {steps: 4, branches: 2}",
                "type: tree-rpo, allocator: 4, sampler: {steps: 4, depth: 2}",
                "type: b2-diffurl, sampler: {steps: 3}",
                "type: hicogen, allocator: 2, sampler: {steps: 2}, composer: {subjects: [main]}",
                "type: rpo, sampler: {steps: 2}",
                "type: instruct-video, sampler: {steps: 4}, rewards: {clip: {type: frames, reward: brightness}}"
            })
    void eachMethodHasAGradient(String phase) throws IOException {
        RunFiles run = Waggle.trained(recipe("digits", "brightness", "problems: 2, " + phase), folder.resolve("run"));

        assertThat(run.metrics().get(0).numbers().get("grad_norm")).isPositive().isFinite();
    }

    @Test
    @Tag("slice")
    void aResumedRunHasTheSameBitsAndItsReportEmbedsImages() throws IOException {
        RunFiles run = Waggle.trained(Waggle.recipe(folder, "digits.yaml", "", ""), folder.resolve("run"));
        byte[] expected = run.denoiser(4);
        run.deleteCheckpoint(4);

        Waggle.Outcome outcome =
                Waggle.spark("local[2]", "train", "--resume", run.root().toString());

        assertThat(outcome.out()).as(outcome.err()).contains("resuming after step 2");
        assertThat(run.denoiser(4)).isEqualTo(expected);
        assertThat(run.root().resolve("report.html")).content().contains("data:image/png;base64,");
        assertThat(Waggle.run("audit", run.root().toString()).code()).isZero();
    }

    @Test
    void checkRefusesATextReward() throws IOException {
        Waggle.Outcome outcome = Waggle.run("check", recipe("digits", "exact-match", "type: flow-grpo"));

        assertThat(outcome.code()).isEqualTo(2);
        assertThat(outcome.err()).hasLineCount(1).contains("rewards.main", "image/png");
    }

    @Test
    void checkRefusesACorrectionWithSeveralUpdates() throws IOException {
        String phase = "type: flow-grpo, name: rl, epochs: 2, correction: {type: truncated, threshold: 2}";
        Waggle.Outcome outcome = Waggle.run("check", recipe("digits", "brightness", phase));

        assertThat(outcome.code()).isEqualTo(2);
        assertThat(outcome.err()).hasLineCount(1).contains("phases.rl.correction", "image/png");
    }

    @Test
    void anImageFolderTrainsUnlessOneOfItsFilesIsCorrupt() throws IOException {
        Path image = Files.createDirectories(folder.resolve("images/7")).resolve("Seven.JPG");
        ImageIO.write(new BufferedImage(30, 20, BufferedImage.TYPE_INT_RGB), "jpeg", image.toFile());
        String recipe = recipe(
                "{type: image-folder, path: '%s/images'}".formatted(folder), "brightness", "type: sft, batch-size: 1");
        assertThat(Waggle.trained(recipe, folder.resolve("whole")).steps()).containsExactly(1);

        Files.write(image, Arrays.copyOf(Files.readAllBytes(image), 100));
        Waggle.Outcome outcome = Waggle.spark(
                "local[2]", "train", recipe, "--run", folder.resolve("corrupt").toString());

        assertThat(outcome.code()).isEqualTo(2);
        assertThat(outcome.err()).hasLineCount(1).contains("Invalid image: it is corrupt", "7/Seven.JPG");
    }

    @Test
    void anHttpServiceReceivesImages() throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            String uri = new ObjectMapper()
                    .readTree(exchange.getRequestBody())
                    .at("/outputs/0")
                    .asText();
            byte[] png = Base64.getDecoder().decode(uri.replace("data:image/png;base64,", ""));
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody()
                    .write("{\"scores\": [%d]}"
                            .formatted(
                                    ImageIO.read(new ByteArrayInputStream(png)).getWidth())
                            .getBytes(StandardCharsets.UTF_8));
            exchange.close();
        });
        server.start();
        try {
            String reward = "{type: http, url: 'http://127.0.0.1:%d/'}"
                    .formatted(server.getAddress().getPort());
            RunFiles run = Waggle.trained(
                    recipe(
                            "digits",
                            reward,
                            "type: ddpo, problems: 1, allocator: 1, mini-batches: 1, sampler: {steps: 2}"),
                    folder.resolve("run"));

            assertThat(run.metrics().get(0).numbers()).containsEntry("reward/mean", 8.0);
        } finally {
            server.stop(0);
        }
    }
}
