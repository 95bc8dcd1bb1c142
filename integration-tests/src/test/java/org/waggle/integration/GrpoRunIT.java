package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** The main path, which every {@code mvn verify} tests: a model is trained by SFT and GRPO, resumed and exported. */
@ExtendWith(SharedSpark.class)
class GrpoRunIT {
    private static final int FIRST_GRPO_STEP = 4;
    private static final int LAST = 7;

    @TempDir
    private static Path folder;

    private static RunFiles run = new RunFiles(Path.of(""));

    @BeforeAll
    static void train() throws IOException {
        run = Waggle.trained(Waggle.tiny(folder), folder.resolve("run"));
    }

    @Test
    void grpoUpdatesTheWeightsAndStoresEverySample() throws IOException {
        assertThat(run.model(LAST)).isNotEqualTo(run.model(FIRST_GRPO_STEP));
        // Each of the four GRPO steps samples four completions for eight problems.
        assertThat(run.rollouts()).hasSize(4 * 4 * 8);
        assertThat(Waggle.run("audit", run.root().toString()).code()).isZero();
    }

    @Test
    void aResumedRunEndsWithTheSameWeights() throws IOException {
        RunFiles resumed = RunFiles.copyOf(run.root(), folder.resolve("resumed"));
        resumed.deleteCheckpoint(LAST);

        outputOf(Waggle.spark(
                SharedSpark.MASTER, "train", "--resume", resumed.root().toString()));

        assertThat(resumed.model(LAST)).isEqualTo(run.model(LAST));
        assertThat(resumed.ledger()).isEqualTo(run.ledger());
    }

    @Test
    void anExportedModelHasTheFinalWeightsAndGeneratesTheSameText() throws IOException {
        Path exported = folder.resolve("exported");

        outputOf(Waggle.run("export", run.root().toString(), "--out", exported.toString()));

        assertThat(RunFiles.floats(exported.resolve("model.safetensors")))
                .isEqualTo(RunFiles.floats(run.checkpoint(LAST).resolve("policy/model.safetensors")));
        assertThat(generated(exported)).isEqualTo(generated(run.root()));
    }

    private static String generated(Path model) {
        return outputOf(Waggle.run("generate", model.toString(), "--max-tokens", "3", "3+4="));
    }

    private static String outputOf(Waggle.Outcome outcome) {
        assertThat(outcome.code()).as(outcome.err()).isZero();
        return outcome.out();
    }
}
