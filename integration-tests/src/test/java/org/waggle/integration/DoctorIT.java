package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.waggle.executor.engine.runtime.Libtorch;

/** What {@code waggle doctor} says of one process and of executors in JVMs of their own. */
@Tag("faults")
class DoctorIT {
    @TempDir
    private Path folder;

    @Test
    @Tag("slice")
    void oneProcessIsSound() throws IOException {
        Waggle.Outcome said = Waggle.spark(
                "local[2]",
                "doctor",
                Waggle.tiny(folder),
                "--run",
                folder.resolve("runs/a").toString());

        assertThat(said.code()).as(said.out()).isZero();
        assertThat(said.out())
                .contains(
                        "ok      executors  cluster                  one process",
                        "libtorch   driver                   2.7.1 cpu, from ",
                        "folder     driver                   reads and writes",
                        "lease      driver                   excludes a second driver",
                        "ok      self-test  driver                   CPU, bfloat16: matches the CPU reference",
                        "memory     driver                   needs ");
        assertThat(folder.resolve("runs")).isEmptyDirectory();
    }

    @Test
    void everyExecutorIsAsked() throws IOException {
        List<JsonNode> findings = findings(0);

        assertThat(of(findings, "executors"))
                .singleElement()
                .satisfies(it -> assertThat(it.path("found").asText()).isEqualTo("2 answered"));
        for (String subject : List.of("java", "spark", "arrow", "folder")) {
            assertThat(of(findings, subject))
                    .as(subject)
                    .hasSize(3)
                    .allSatisfy(it -> assertThat(it.path("verdict").asText()).isEqualTo("ok"));
        }
        assertThat(of(findings, "libtorch"))
                .hasSize(2)
                .allSatisfy(it -> assertThat(it.path("found").asText()).startsWith("2.7.1 cpu, from "));
        assertThat(of(findings, "kernels"))
                .hasSize(2)
                .allSatisfy(it -> assertThat(it.path("found").asText())
                        .startsWith(Libtorch.loaded().kernels().instructionSet()));
        assertThat(of(findings, "self-test"))
                .hasSize(4)
                .allSatisfy(it -> assertThat(it.path("found").asText()).contains("matches the CPU reference"));
        assertThat(of(findings, "clock")).hasSize(2);
    }

    @Test
    void gpusThatLibtorchDoesNotSeeAreAFailure() throws IOException {
        Path script = Files.writeString(
                folder.resolve("gpus.sh"), "#!/bin/sh\necho '{\"name\": \"gpu\", \"addresses\": [\"0\"]}'\n");
        assertThat(script.toFile().setExecutable(true)).isTrue();

        List<JsonNode> findings = findings(
                4,
                "--conf",
                "spark.worker.resource.gpu.amount=1",
                "--conf",
                "spark.worker.resource.gpu.discoveryScript=" + script,
                "--conf",
                "spark.executor.resource.gpu.amount=1");

        assertThat(of(findings, "self-test")).isEmpty();
        assertThat(of(findings, "gpus")).hasSize(2).allSatisfy(it -> {
            assertThat(it.path("verdict").asText()).isEqualTo("failed");
            assertThat(it.path("found").asText()).isEqualTo("Spark assigns each task [0], libtorch sees 0");
        });
    }

    private List<JsonNode> findings(int code, String... settings) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                "doctor",
                "--json",
                "--run",
                folder.resolve("runs/a").toString(),
                "--conf",
                "spark.executor.memory=1g",
                "--conf",
                "spark.cores.max=2"));
        command.addAll(List.of(settings));
        Waggle.Outcome said = Waggle.spark("local-cluster[2,1,1024]", command.toArray(String[]::new));
        assertThat(said.code()).as(said.out() + said.err()).isEqualTo(code);
        List<JsonNode> all = new ArrayList<>();
        new ObjectMapper().readTree(said.out()).forEach(all::add);
        return all;
    }

    private static List<JsonNode> of(List<JsonNode> findings, String subject) {
        return findings.stream()
                .filter(it -> it.path("subject").asText().equals(subject))
                .toList();
    }
}
