package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MappingIterator;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.hadoop.conf.Configuration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.waggle.common.storage.Storage;

/** The application jar on YARN and HDFS, by a real Spark distribution: {@code mvn verify -Pyarn -Dwaggle.spark=DIR}. */
class YarnRuns {
    private static final String RECIPE = "recipes/arithmetic-grpo.yaml";
    private static final String MODEL = "checkpoints/step-000002/policy/model.safetensors";

    @TempDir
    private static Path folder;

    private static byte[] expected = {};
    private static SparkSubmit submit;
    private static YarnCluster cluster;

    @BeforeAll
    static void start() throws IOException {
        submit = SparkSubmit.found(folder);
        cluster = new YarnCluster(folder);
        String run = folder.resolve("local").toString();
        List<String> command = new ArrayList<>(List.of("train", "../" + RECIPE, "--run", run));
        command.addAll(SparkSubmit.SHORT);
        Waggle.Outcome outcome = Waggle.spark("local[2]", command.toArray(String[]::new));
        assertThat(outcome.code()).as(outcome.err()).isZero();
        expected = model("file://" + run);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void clientModeTrainsTheSameWeightsAsOneProcess() throws Exception {
        Waggle.Outcome outcome = train("client");

        assertThat(outcome.out()).contains("Done: arithmetic-grpo");
    }

    @Test
    void clusterModeTrainsTheSameWeightsAsOneProcess() throws Exception {
        train("cluster");
    }

    @Test
    void theCommandOfTheReadmeTrainsAPublishedModelWithinItsContainers() throws Exception {
        Matcher documented =
                Pattern.compile("deploy/spark-submit.sh ([^`]+)").matcher(Files.readString(Path.of("../README.md")));
        assertThat(documented.find()).isTrue();
        String shortened = documented
                .group(1)
                .replaceFirst(
                        "\"file://\\$PWD/(\\S+)\"", Path.of("..").toRealPath().toUri() + "$1")
                .replaceFirst(
                        "--steps .* --max-tokens \\d+",
                        "--steps 1 --problems 2 --max-tokens 16 --set evaluators.held-out.problems=2");

        Waggle.Outcome outcome = submit(List.of(shortened.split("[\\s\\\\]+")));

        assertThat(outcome.out() + outcome.err())
                .contains("Done:")
                .doesNotContain("memory may run out", "Lost executor");
    }

    /** The sample in the repository, or with {@code -Dwaggle.gsm8k=FILE} the whole training set. */
    @Test
    void grpoTrainsAPublishedModelOnGsm8k() throws Exception {
        Path problems = Path.of(System.getProperty("waggle.gsm8k", "benchmarks/gsm8k/problems.jsonl"));
        String run = cluster.path("runs/gsm8k");
        String command = """
                --master yarn --deploy-mode client --num-executors 2 --executor-memory 3g
                -c spark.executor.memoryOverhead=5g
                train --model HuggingFaceTB/SmolLM2-135M-Instruct --data %s --run %s
                --steps 2 --problems 4 --max-tokens 128
                --set evaluators.held-out.problems=2 --set evaluators.held-out.channel=right
                """.formatted(problems.toRealPath().toUri(), run);
        List<String> arguments = new ArrayList<>(List.of(command.split("\\s+")));
        // This model solves too few problems for so short a run to be sure of a gradient from its answers alone.
        arguments.addAll(List.of("--reward", "{right: math, ends: finished}"));

        submit(arguments);

        byte[] metrics = new Storage(new Configuration()).read(new org.apache.hadoop.fs.Path(run, "metrics.jsonl"));
        try (MappingIterator<JsonNode> lines =
                new ObjectMapper().readerFor(JsonNode.class).readValues(metrics)) {
            assertThat(lines.readAll())
                    .filteredOn(line -> line.has("grad_norm"))
                    .hasSize(2)
                    .anyMatch(line -> line.get("grad_norm").asDouble() > 0);
        }
        assertThat(Waggle.run("audit", run).code()).isZero();
    }

    /** An executor with these options can register only with a driver that has them too. */
    @AfterEach
    void executorsAuthenticateAndEncryptAndNoCommandHoldsTheRecipe() throws IOException {
        List<String> commands = new ArrayList<>();
        try (Stream<Path> files = Files.walk(folder.resolve("yarn"))) {
            for (Path script :
                    files.filter(file -> file.endsWith("launch_container.sh")).toList()) {
                commands.add(Files.readString(script));
            }
        }
        String recipe = Base64.getEncoder().encodeToString(Files.readAllBytes(Path.of("..", RECIPE)));
        assertThat(commands)
                .noneMatch(command -> command.contains(recipe))
                .filteredOn(command -> command.contains("ExecutorBackend"))
                .isNotEmpty()
                .allSatisfy(command -> assertThat(command)
                        .contains("-Dspark.authenticate=true", "-Dspark.network.crypto.enabled=true"));
    }

    private static Waggle.Outcome submit(List<String> arguments) throws Exception {
        String java = System.getProperty("java.home");
        List<String> command = new ArrayList<>();
        List.of(
                        "spark.ui.enabled=false",
                        "spark.yarn.appMasterEnv.JAVA_HOME=" + java,
                        "spark.executorEnv.JAVA_HOME=" + java,
                        "spark.yarn.jars=local:%s/jars/*".formatted(submit.spark()))
                .forEach(setting -> command.addAll(List.of("--conf", setting)));
        command.addAll(arguments);
        Waggle.Outcome outcome =
                submit.run(Map.of("HADOOP_CONF_DIR", cluster.settings().toString()), "", command);
        assertThat(outcome.code()).as(outcome.err()).isZero();
        return outcome;
    }

    private static Waggle.Outcome train(String mode) throws Exception {
        String run = cluster.path("runs/" + mode);
        List<String> command =
                new ArrayList<>(List.of("--master", "yarn", "--deploy-mode", mode, RECIPE, "--run", run));
        command.addAll(SparkSubmit.SHORT);

        Waggle.Outcome outcome = submit(command);

        assertThat(model(run)).isEqualTo(expected);
        Waggle.Outcome audit = Waggle.run("audit", run);
        assertThat(audit.code()).as(audit.out()).isZero();
        return outcome;
    }

    private static byte[] model(String run) {
        return new Storage(new Configuration()).read(new org.apache.hadoop.fs.Path(run, MODEL));
    }
}
