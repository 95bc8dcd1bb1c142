package org.waggle.driver.train.stage.device;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.waggle.driver.spark.EveryExecutor.Answer;
import org.waggle.driver.train.stage.device.GpuStage.Device;
import org.waggle.driver.train.stage.device.GpuStage.Use;

class GpuStageTest {
    @Test
    void executorsThatFallBackAreNamedBesideOneThatComputesOnItsGpu() {
        List<Answer<Use>> answers = List.of(
                new Answer<>("0", "a", new Use("no PyTorch", Device.FALLBACK)),
                new Answer<>("1", "b", new Use("computes on GPU 0", Device.GPU)),
                new Answer<>("2", "b", new Use("computes on GPU 1", Device.GPU)),
                new Answer<>("3", "c", new Use("no PyTorch", Device.FALLBACK)),
                new Answer<>("4", "d", new Use("no driver", Device.FALLBACK)));

        List<String> printed = new ArrayList<>();

        GpuStage.summary(answers).forEach(use -> use.report(printed::add));

        assertThat(printed)
                .containsExactly(
                        "computes on GPU 0",
                        "hint: no PyTorch, on executor 0 (a) and 1 more",
                        "hint: no driver, on executor 4 (d)");
    }
}
