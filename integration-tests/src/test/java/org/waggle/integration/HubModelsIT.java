package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.spark.sql.SparkSession;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.waggle.common.storage.UserEnvironment;
import org.waggle.driver.table.TableModel;
import org.waggle.ml.PolicyModel;

/** Hub ids as policy, adapter base and LLM judge, from a cache that only the driver's environment names. */
@ExtendWith(SharedSpark.class)
@Tag("slow")
class HubModelsIT {
    private static final Path GOLDEN =
            Path.of("../executor/src/test/resources/golden/models").toAbsolutePath();
    private static final String OLD = "a".repeat(40);
    private static final String CHAT = """
            {"prompt": [{"role": "system", "content": "Add."}, {"role": "user", "content": "1+1"}, \
            {"role": "assistant", "content": "2"}, {"role": "user", "content": "<b>%d"}]}
            """;
    private static final String RECIPE = """
            models: {policy: {path: acme/policy, adapter: lora}}
            task: {path: %s, held-out: 0.25}
            rewards:
              luck: random
              judge: {type: judge, model: acme/judge, question: '?', prompt: '{completion}{question}', precision: float32, sampling: {max-tokens: 2}}
            evaluators: {}
            engine: {lanes: 1, rollout-lanes: 1, threads-per-lane: 1, threads-per-rollout-lane: 1, precision: float32}
            checkpoints: {every: 1}
            phases: [{type: grpo, steps: 2, problems: 2, failed-rewards: drop, sampler: {settings: {max-tokens: 3}}}]
            """;

    @TempDir
    private Path folder;

    @AfterEach
    void restoreTheEnvironment() {
        UserEnvironment.use(System.getenv(), "");
    }

    @Test
    void aResumedRunKeepsItsRevisions() throws IOException {
        RunFiles run = trained(SharedSpark.MASTER);
        Path adapter = run.checkpoint(2).resolve("policy/adapter_config.json");
        List<String> rollouts = run.rollouts();
        run.deleteCheckpoint(2);
        cache("policy", "qwen3", "b".repeat(40));

        Waggle.Outcome resumed =
                Waggle.spark(SharedSpark.MASTER, "train", "--resume", run.root().toString());

        assertThat(resumed.code()).as(resumed.err()).isZero();
        assertThat(run.rollouts()).isEqualTo(rollouts);
        assertThat(run.root().resolve("recipe.yaml")).content().contains("acme/policy@" + OLD, "acme/judge@" + OLD);
        assertThat(adapter).content().contains("\"acme/policy\"", OLD);
        assertThat(run.root().resolve("report.html"))
                .content()
                .contains(
                        "<dd>acme/policy@" + OLD,
                        "Before training",
                        "After grpo (step 2)",
                        "system: Add.\nuser: 1+1\nassistant: 2\nuser: &lt;b&gt;");
    }

    @Test
    void aSparkMlModelOpensAndSavesAHubId() throws IOException {
        cacheModels();
        SparkSession spark = SharedSpark.session();
        Path saved = folder.resolve("saved");

        PolicyModel.open(spark, "acme/policy", "hub").save(saved.toString());

        assertThat(TableModel.open(spark, "acme/policy")
                        .scored(spark.sql("SELECT '1+1' AS q, '2' AS a"), "q", "a", "logp")
                        .first()
                        .<Double>getAs("logp"))
                .isNegative();
        assertThat(saved).isDirectoryRecursivelyContaining("glob:**/model.safetensors");
    }

    @Test
    @Tag("faults")
    void executorsReadTheModelsInTheDriversCache() throws IOException {
        assertThat(trained("local-cluster[1,1,1024]").rollouts())
                .isNotEmpty()
                .noneMatch(row -> row.contains("Cannot read acme"));
    }

    private void cacheModels() throws IOException {
        UserEnvironment.use(Map.of("HF_HUB_CACHE", folder.resolve("hub cache").toString(), "HF_HUB_OFFLINE", "1"), "");
        cache("policy", "llama-tied", OLD);
        cache("judge", "qwen2", OLD);
    }

    private RunFiles trained(String master) throws IOException {
        cacheModels();
        Path data = Files.writeString(
                folder.resolve("chats.jsonl"),
                IntStream.range(0, 16).mapToObj(CHAT::formatted).collect(Collectors.joining()));
        Path recipe = Files.writeString(folder.resolve("hub.yaml"), RECIPE.formatted(data));
        Path run = folder.resolve("run");
        Waggle.Outcome outcome = Waggle.spark(master, "train", recipe.toString(), "--run", run.toString());
        assertThat(outcome.code()).as(outcome.err()).isZero();
        return new RunFiles(run);
    }

    private void cache(String name, String model, String commit) throws IOException {
        Path repository = folder.resolve("hub cache/models--acme--" + name);
        Files.writeString(Files.createDirectories(repository.resolve("refs")).resolve("main"), commit);
        Path snapshot = Files.createDirectories(repository.resolve("snapshots/" + commit));
        Path blobs = Files.createDirectories(repository.resolve("blobs"));
        try (Stream<Path> files = Files.list(GOLDEN.resolve(model))) {
            for (Path file : files.toList()) {
                Files.createSymbolicLink(
                        snapshot.resolve(file.getFileName()),
                        snapshot.relativize(Files.copy(file, blobs.resolve(commit + file.getFileName()))));
            }
        }
    }
}
