package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Tests the image in single containers: {@code mvn verify -Pcontainers -Dwaggle.image=waggle:local}. */
class RunsInContainers {
    @BeforeAll
    static void thereIsAnImage() {
        Containers.thereIsAnImage();
    }

    @Test
    void theCommandLineAnswers() {
        assertThat(Containers.output("waggle", "--help")).contains("Usage: waggle");
    }

    @Test
    void pythonHasTheHubClientAndPySpark() {
        assertThat(Containers.output("bash", "-c", "python3 -c 'import huggingface_hub, pyspark' && command -v hf"))
                .contains("/hf");
    }

    @Test
    void aRunNeedsNeitherRootNorNetworkNorAWritableImage() {
        String text = Containers.output(
                "waggle",
                "train",
                "/opt/waggle/recipes/arithmetic-grpo.yaml",
                "--master",
                "local[2]",
                "--run",
                "/tmp/run",
                "--set",
                "phases.warm-up.steps=1",
                "--set",
                "phases.grpo.steps=1");

        assertThat(text).contains("step 2/2 grpo", "Done: arithmetic-grpo, 2 steps");
    }

    @Test
    void thereIsNoCompilerAndNothingOfOursCanBeChanged() {
        String text = Containers.output(
                "bash",
                "-c",
                "id -u; for c in gcc cc javac; do command -v $c || true; done; find /opt/waggle /opt/spark/jars -perm /022 -not -type l");

        assertThat(text.strip()).isEqualTo("185");
    }
}
