package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.waggle.integration.VllmRuns.LORA;
import static org.waggle.integration.VllmRuns.MODEL;
import static org.waggle.integration.VllmRuns.on;
import static org.waggle.integration.VllmRuns.stale;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.waggle.common.recipe.Quantization;
import org.waggle.integration.MockVllm.Fault;

/** Runs whose base is offloaded or quantized, with a mock vLLM server. */
@Tag("slow")
@ExtendWith(SharedSpark.class)
class ServedEvaluationIT {
    private static final String OFFLOAD = "--set=engine.offload=base";
    private static final String EVERY_STEP = "--set=phases.rl.evaluate-every=1";
    private static final String NF4 = "--quantization=nf4";
    private static final String SFT = "--set=phases=[{type: sft, steps: 1, batch-size: 2}]";
    private static final String KL = "eval/held/sequence-kl";
    private static final int HELD_OUT = 2;

    private final MockVllm server = new MockVllm(MODEL);
    private final VllmRuns runs;
    private final Path heldOut;

    ServedEvaluationIT(@TempDir Path folder) throws IOException {
        this.runs = VllmRuns.in(folder);
        this.heldOut = Files.write(
                folder.resolve("held-out.jsonl"),
                Files.readAllLines(folder.resolve("chats.jsonl")).subList(0, HELD_OUT));
    }

    @AfterEach
    void stopServer() {
        server.close();
    }

    private String[] evaluated(String... options) {
        return Stream.concat(
                        Stream.of(
                                LORA,
                                "--set=task.held-out={type: files, path: %s}".formatted(heldOut),
                                "--set=engine.gradient-checkpointing=true",
                                "--set=evaluators={held: {type: drift, evaluator: {type: greedy, max-tokens: 4}}}",
                                "--set=checkpoints.best=''"),
                        Stream.of(options))
                .toArray(String[]::new);
    }

    private static boolean isGreedy(JsonNode request) {
        return request.path("temperature").asDouble() == 0;
    }

    private static double[] kl(RunFiles run) {
        return run.metrics().stream()
                .flatMapToDouble(line -> line.number(KL).stream())
                .toArray();
    }

    /** With staleness, the server holds an older version when an evaluation begins. */
    @Test
    void evaluationsSampleTheCurrentAdapterFromTheServerAndItsDeathCostsNoStep() throws IOException {
        List<String> versions = new CopyOnWriteArrayList<>();
        server.before(request -> {
            if (isGreedy(request)) {
                versions.add(request.path("model").asText().split("-", -1)[2]);
            }
            if (versions.contains("3")) {
                server.fault(Fault.DEAD);
            }
        });
        RunFiles resident = runs.trained("resident", evaluated(stale(server), EVERY_STEP));
        assertThat(versions).isEmpty();

        String[] options = evaluated(stale(server), EVERY_STEP, OFFLOAD, "--resume=auto");
        Waggle.Outcome stopped = runs.train("offloaded", options);
        assertThat(stopped.code()).as(stopped.err()).isEqualTo(4);
        assertThat(stopped.err()).contains("no vLLM server is usable", "checkpoint after step 3");
        assertThat(versions).startsWith("0", "0", "0", "0", "1", "1", "2", "2", "3");

        server.before(request -> {});
        server.restart();
        RunFiles offloaded = runs.trained("offloaded", options);

        runs.assertSameResult("offloaded", resident);
        assertThat(kl(offloaded)).hasSize(3).containsExactly(kl(resident), within(1e-4));
        assertThat(offloaded.root().resolve("previews/step-000003.json"))
                .hasSameTextualContentAs(resident.root().resolve("previews/step-000003.json"));
        assertThat(offloaded.root().resolve("published")).isEmptyDirectory();
        assertThat(server.adapters()).isEmpty();
    }

    @Test
    void sftAndTheEvaluateCommandUseTheServerToo() {
        RunFiles run = runs.trained("run", evaluated(on(server), OFFLOAD, SFT));
        assertThat(server.samples()).isEqualTo(4 * HELD_OUT);

        Waggle.Outcome outcome =
                Waggle.spark(SharedSpark.MASTER, "evaluate", run.root().toString());

        assertThat(outcome.out()).as(outcome.err()).contains("sequence-kl");
        assertThat(server.samples()).isEqualTo(5 * HELD_OUT);
        assertThat(server.adapters()).isEmpty();
    }

    @Test
    void aQuantizedModelIsEvaluatedAsAFrozenBase() {
        RunFiles run = runs.trained("run", evaluated(NF4, SFT));

        Waggle.Outcome outcome = Waggle.spark(
                SharedSpark.MASTER,
                "evaluate",
                MODEL.toString(),
                NF4,
                "--recipe=" + run.root().resolve("recipe.yaml"));

        assertThat(outcome.out()).as(outcome.err()).containsPattern("sequence-kl +0\\.0+ ");
    }

    @Test
    void sftWithoutEvaluatorsNeedsNoServerAndHasNoPreviews() {
        RunFiles run = runs.trained("run", evaluated(OFFLOAD, SFT, "--set=evaluators={}"));

        assertThat(run.root().resolve("previews")).doesNotExist();
    }

    @Test
    void anUnquantizedServerIsRefusedBeforeAWarmUpWhateverTheTolerance() {
        Waggle.Outcome outcome = runs.train(
                "run",
                LORA,
                NF4,
                on(server),
                "--set=rollouts.probe-tolerance=100",
                "--set=phases=[{type: sft, steps: 1}, {type: grpo, steps: 1, sampler: {type: plain, settings: {max-tokens: 4}}}]");

        assertThat(outcome.code()).as(outcome.err()).isEqualTo(4);
        assertThat(outcome.err())
                .contains("serves the unquantized model", "--quantization bitsandbytes", "before the first checkpoint");
    }

    @Test
    void aQuantizedServerSuitsOnlyAQuantizedBase() throws IOException {
        try (MockVllm quantized = new MockVllm(MODEL, Quantization.NF4)) {
            RunFiles run = runs.trained("run", evaluated(on(quantized), NF4, OFFLOAD, "--steps=2"));

            assertThat(run.metrics()
                            .get(1)
                            .number("sampling/logp_difference/max")
                            .orElseThrow())
                    .isLessThan(1e-4);
            assertThat(runs.train("other", LORA, on(quantized)).err()).contains("without quantization");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            rollouts=local                                                   | set rollouts: {type: vllm
            evaluators.more={type: search, sampler: fk-steering}             | evaluators.more: its sampler controls decoding
            evaluators.more={type: mean-score, sampling: {temperature: 3}}   | evaluators.more: temperature 3.0
            rewards={judged: {type: judge, model: policy, question: Right}}  | serve the judge
            """)
    void whatOnlyExecutorsCouldGenerateIsRefused(String override, String message) {
        Waggle.Outcome outcome = runs.train("run", evaluated(on(server), OFFLOAD, "--set", override));

        assertThat(outcome.code()).isEqualTo(2);
        assertThat(outcome.err()).contains(message);
        assertThat(runs.run("run").root()).doesNotExist();
    }
}
