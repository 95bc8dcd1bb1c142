package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.hadoop.conf.Configuration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.Json;
import org.waggle.common.storage.Storage;
import org.waggle.common.storage.UserEnvironment;
import org.waggle.common.weights.WeightFiles;
import org.waggle.driver.table.TableTraining;
import org.waggle.executor.engine.ParameterLayout.Parameter;
import org.waggle.executor.host.hub.ModelCache;
import org.waggle.executor.model.ModelSource;

/** A run that cannot fit is refused before the weights of its Hub models are downloaded. */
@ExtendWith(SharedSpark.class)
@Tag("slow")
class RefusalBeforeDownloadIT {
    private static final int RESOURCE = FailureKind.RESOURCE.exitCode();
    private static final String GPU = "spark.waggle.gpuMemory=24g";
    private static final String RECIPE = """
            models: {policy: {path: acme/small, prompts: plain}}
            rewards: {luck: random}
            evaluators: {}
            engine: {lanes: 1, rollout-lanes: 1, threads-per-lane: 1, threads-per-rollout-lane: 1}
            phases: [{type: grpo, steps: 1, problems: 2, sampler: {settings: {max-tokens: 3}}}]
            """;

    @TempDir
    private Path folder;

    private FakeHub hub;
    private String recipe;

    @BeforeEach
    void publishModels() throws IOException {
        hub = new FakeHub(folder.resolve("hub"));
        hub.use(Map.of());
        hub.publish("small", "llama-tied", config -> {});
        hub.publishHuge("huge", "LlamaForCausalLM");
        Path data = Files.writeString(
                folder.resolve("sums.jsonl"),
                IntStream.range(0, 8)
                        .mapToObj("{\"prompt\": \"1+%d\"}\n"::formatted)
                        .collect(Collectors.joining()));
        recipe = Files.writeString(
                        folder.resolve("sums.yaml"), RECIPE + "task: {path: %s, held-out: 0}".formatted(data))
                .toString();
    }

    @AfterEach
    void restoreTheEnvironment() {
        UserEnvironment.use(System.getenv(), "");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "models.policy.path=acme/huge",
                "models.policy={path: acme/huge, prompts: plain, adapter: lora, quantization: nf4}",
                "phases[0].reference={type: model, model: acme/huge};phases[0].objective.kl-coefficient=0.1",
                "rewards.rm={type: model, model: acme/judge}"
            })
    void aModelThatExceedsTheGpuIsRefusedAsIfItHadBeenDownloaded(String settings) throws IOException {
        hub.publishHuge("judge", "LlamaForSequenceClassification");
        List<String> options = new ArrayList<>(List.of("--conf", GPU));
        List.of(settings.split(";")).forEach(setting -> options.addAll(List.of("--set", setting)));

        Waggle.Outcome early = check(options);

        assertThat(hub.requestedWeights()).isEmpty();
        List.of("small", "huge", "judge").forEach(RefusalBeforeDownloadIT::download);
        assertThat(refusal(early)).contains("of GPU memory, the GPU has 24.0").isEqualTo(refusal(check(options)));
    }

    @Test
    void aRewardModelThatExceedsTheMachineIsRefusedBesideACachedPolicy() throws IOException {
        hub.publishHuge("judge", "LlamaForSequenceClassification");
        download("small");

        Waggle.Outcome outcome = check(List.of("--set", "rewards.rm={type: model, model: acme/judge}"));

        assertThat(refusal(outcome)).contains("of host memory, this machine has");
        assertThat(hub.requestedWeights()).containsExactly("small/model.safetensors");
    }

    @Test
    void aFourBitCheckpointIsPlannedFromItsIndex() throws IOException {
        Path model = hub.publishHuge("packed", "LlamaForCausalLM");
        ObjectNode config = (ObjectNode) Json.parse(Files.readAllBytes(model.resolve("config.json")));
        config.putObject("quantization_config").put("load_in_4bit", true).put("bnb_4bit_quant_type", "nf4");
        Files.writeString(model.resolve("config.json"), config.toString());
        ObjectNode index = (ObjectNode) Json.tree(Map.of());
        ObjectNode files = index.putObject("weight_map");
        for (Parameter parameter : FakeHub.parameters(model)) {
            files.put(parameter.name(), "1.safetensors");
            if (parameter.name().endsWith("_proj.weight")) {
                files.put(parameter.name() + ".quant_state.bitsandbytes__nf4", "1.safetensors");
            }
        }
        Files.writeString(model.resolve(WeightFiles.MODEL + WeightFiles.INDEX), index.toString());
        String policy = "models.policy={prompts: plain, adapter: lora, %s}";

        Waggle.Outcome packed = check(List.of("--conf", GPU, "--set", policy.formatted("path: acme/packed")));
        Waggle.Outcome quantized =
                check(List.of("--conf", GPU, "--set", policy.formatted("path: acme/huge, quantization: nf4")));

        assertThat(refusal(packed)).isEqualTo(refusal(quantized));
        assertThat(hub.requestedWeights()).isEmpty();
    }

    @Test
    void fitRefusesAModelThatExceedsTheHeap() throws IOException {
        TableTraining training = new TableTraining(
                RECIPE,
                List.of("models.policy.path=acme/huge"),
                folder.resolve("run").toString());

        assertThatThrownBy(() -> training.fit(
                        SharedSpark.session().sql("SELECT concat('1+', id) AS prompt FROM range(64)"),
                        new PrintStream(OutputStream.nullOutputStream(), true, StandardCharsets.UTF_8)))
                .isInstanceOfSatisfying(
                        RunException.class, e -> assertThat(e.kind()).isEqualTo(FailureKind.RESOURCE))
                .hasMessageContaining("of heap, the driver has");
        assertThat(hub.requestedWeights()).isEmpty();
    }

    @Test
    void anAssumedGpuSizeRefusesNothing() throws IOException {
        // Without its weights, the check ends when it has asked for them, and before it would start the cluster.
        Files.delete(hub.root().resolve("huge").resolve(WeightFiles.MODEL));

        Waggle.Outcome outcome = Waggle.spark(
                "local-cluster[1,1,1024]",
                "check",
                recipe,
                "--set=models.policy.path=acme/huge",
                "--conf=spark.executor.resource.gpu.amount=1",
                "--conf=spark.task.resource.gpu.amount=1");

        assertThat(outcome.err()).contains("returned no model.safetensors");
        assertThat(hub.requestedWeights()).containsExactly("huge/model.safetensors");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRunThatFitsDownloadsEachModelOnceAndTrains(boolean isLimited) throws IOException {
        hub.use(isLimited ? Map.of(ModelCache.LIMIT, "1g") : Map.of());
        hub.publish("teacher", "llama-tied", config -> {});
        String[] settings = {
            "--set=phases[0].reference={type: model, model: acme/teacher}",
            "--set=phases[0].objective.kl-coefficient=0.1",
            "--set=models.policy.adapter=lora"
        };

        Path first = trained("first", settings);
        List<String> calls = hub.calls();
        Path cached = trained("cached", settings);

        assertThat(hub.requestedWeights()).containsExactly("small/model.safetensors", "teacher/model.safetensors");
        // A limited cache first asks for the branch's commit.
        assertThat(hub.calls()).isEqualTo(calls).hasSize(isLimited ? 6 : 4);
        assertThat(first.resolve("recipe.yaml"))
                .hasSameTextualContentAs(cached.resolve("recipe.yaml"))
                .content()
                .contains("acme/small@" + FakeHub.COMMIT, "acme/teacher@" + FakeHub.COMMIT);
    }

    @Test
    void anAdapterIsPlannedWithoutTheWeightsOfItsBase() throws IOException {
        Path adapter = new RunFiles(trained("lora", "--set=models.policy.adapter=lora"))
                .checkpoint(1)
                .resolve("policy");
        hub.use(Map.of());
        String policy = "--set=models.policy.path=" + adapter;
        String teacher = "--set=phases[0].reference={type: model, model: acme/huge}";

        assertThat(refusal(check(List.of(policy, teacher, "--set=phases[0].objective.kl-coefficient=0.1"))))
                .contains("of host memory");
        assertThat(hub.requestedWeights()).isEmpty();

        trained("further", policy);
        assertThat(hub.requestedWeights()).containsExactly("small/model.safetensors");
    }

    @Test
    void defaultsFollowWeightsThatContradictTheirConfiguration() throws IOException {
        // With a head of its own it has 410 million parameters instead of 205, and so gets 26 shards instead of 13.
        Path model = hub.publish(
                "untied",
                "llama-tied",
                config -> config.put("vocab_size", 200_000)
                        .put("hidden_size", 1024)
                        .put("tie_word_embeddings", false));
        FakeHub.writeSparseWeights(model);
        Path config = model.resolve("config.json");
        Files.writeString(config, Files.readString(config).replace("embeddings\":false", "embeddings\":true"));
        List<String> options = List.of("--conf", GPU, "--set=models.policy.path=acme/untied");

        Waggle.Outcome first = check(options);

        assertThat(first.code()).as(first.err()).isZero();
        assertThat(first.out()).contains("shards: 26").isEqualTo(check(options).out());
    }

    @Test
    void aRewardModelThatDoesNotExistIsReportedWithItsKey() {
        Waggle.Outcome outcome = check(List.of("--set=rewards.rm={type: model, model: acme/typo}"));

        assertThat(outcome.code()).isEqualTo(FailureKind.INPUT.exitCode());
        assertThat(outcome.err()).contains("Repository not found", "rewards.rm");
    }

    private Waggle.Outcome check(List<String> options) {
        List<String> arguments = new ArrayList<>(List.of("check", recipe));
        arguments.addAll(options);
        return Waggle.spark(SharedSpark.MASTER, arguments.toArray(String[]::new));
    }

    private Path trained(String name, String... options) {
        Path run = folder.resolve(name);
        List<String> arguments = new ArrayList<>(List.of("train", recipe, "--run", run.toString()));
        arguments.addAll(List.of(options));
        Waggle.Outcome outcome = Waggle.spark(SharedSpark.MASTER, arguments.toArray(String[]::new));
        assertThat(outcome.code()).as(outcome.err()).isZero();
        return run;
    }

    private static String refusal(Waggle.Outcome outcome) {
        assertThat(outcome.code()).as(outcome.err()).isEqualTo(RESOURCE);
        return outcome.err().substring(outcome.err().indexOf("Cannot run"));
    }

    private static void download(String model) {
        ModelSource.resolve(new Storage(new Configuration()), "acme/" + model);
    }
}
