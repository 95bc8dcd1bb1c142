package org.waggle.driver.stage;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.waggle.driver.spark.EveryExecutor.Answer;

class GpuStageTest {
    @Test
    void executorsThatFallBackAreNamedBesideOneThatComputesOnItsGpu() {
        List<Answer<String>> answers = List.of(
                new Answer<>("0", "a", "hint: no PyTorch"),
                new Answer<>("1", "b", "computes on GPU 0"),
                new Answer<>("2", "b", "computes on GPU 1"),
                new Answer<>("3", "c", "hint: no PyTorch"),
                new Answer<>("4", "d", "hint: no driver"));

        assertThat(GpuStage.summary(answers).lines())
                .containsExactly(
                        "computes on GPU 0",
                        "hint: no PyTorch, on executor 0 (a) and 1 more",
                        "hint: no driver, on executor 4 (d)");
    }
}
