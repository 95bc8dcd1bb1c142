package org.waggle.driver.stage;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

class DeterminismStageTest {
    @Test
    void diffusionWarnsOnlyOnAGpu() {
        assertThat(DeterminismStage.ofDiffusion(OptionalInt.of(0))).contains("not bitwise reproducible");
        assertThat(DeterminismStage.ofDiffusion(OptionalInt.empty())).isEmpty();
    }
}
