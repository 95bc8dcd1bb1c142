package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** On a CPU, the lanes of a task take turns. The GPU suite runs them at once. */
@ExtendWith(SharedSpark.class)
@Tag("slow")
class LanesPerTaskIT {
    private static final int LAST = 4;

    @TempDir
    private Path folder;

    @Test
    void aTaskAddsItsLanesInOrderBeforeTheTasksAreAdded() throws IOException {
        RunFiles apart = train(1);
        // ((a + b) + c) + d is the order of single lanes too, but (a + b) + (c + d) is another.
        RunFiles threeAndOne = train(3);
        RunFiles twoAndTwo = train(2);

        assertThat(threeAndOne.model(LAST)).isEqualTo(apart.model(LAST));
        assertThat(threeAndOne.rollouts()).isEqualTo(apart.rollouts());
        assertThat(twoAndTwo.model(LAST)).isNotEqualTo(apart.model(LAST));
        assertThat(weights(twoAndTwo)).containsExactly(weights(apart), within(1e-5f));
    }

    private static float[] weights(RunFiles run) throws IOException {
        return RunFiles.floats(run.checkpoint(LAST).resolve("policy/model.safetensors"));
    }

    private RunFiles train(int lanesPerTask) throws IOException {
        Path run = folder.resolve("run-" + lanesPerTask);
        Waggle.Outcome outcome = Waggle.spark(
                SharedSpark.MASTER,
                "train",
                Waggle.tiny(folder),
                "--run=" + run,
                "--set=phases.grpo.steps=1",
                "--set=engine.lanes=4",
                "--set=engine.lanes-per-task=" + lanesPerTask);
        assertThat(outcome.code()).as(outcome.err()).isZero();
        return new RunFiles(run);
    }
}
