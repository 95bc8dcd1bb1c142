package org.waggle.executor.engine.decoding;

import static org.assertj.core.api.Assertions.assertThat;

import ai.djl.Device;
import ai.djl.pytorch.engine.PtNDManager;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.waggle.executor.engine.TextShape;
import org.waggle.executor.engine.network.TestPolicies;
import org.waggle.executor.engine.runtime.TorchArchive;
import org.waggle.executor.engine.runtime.TorchRuntime;
import org.waggle.executor.engine.runtime.TorchScript;
import org.waggle.executor.model.architecture.LlamaConfig;

/** Reordered weights: their life, and platforms that lack them. */
class DecodingWeightsTest {
    private static final TextShape SHAPE = new LlamaConfig(37, 32, 48, 2, 4, 2, 8, 256, 10000, 1e-5, true).shape();

    @Test
    void sessionsShareOneCopyUntilTheLastOneCloses() {
        try (GeneratingPolicy policy = TestPolicies.random(SHAPE, 0.3)) {
            DecodingModel weights = policy.decodingModel();
            Object first = weights.acquire();
            assertThat(weights.acquire()).isSameAs(first);
            weights.release();
            assertThat(weights.acquire()).isSameAs(first);
            weights.release();
            weights.release();
            assertThat(weights.acquire()).isNotSameAs(first);
            weights.release();
        }
    }

    @Test
    void theScriptLoadsWithoutTheOperatorsOfOneDnnAndOfTheCpuKernels() {
        assertThat(TorchArchive.script(Set.of("recording")).toString()).contains("ops.mkldnn");
        assertThat(TorchArchive.script(Set.of("recording", "onednn")).toString())
                .doesNotContain("ops.mkldnn");
        try (PtNDManager scope = TorchRuntime.instance().manager(Device.cpu())) {
            TorchScript.load(scope, TorchArchive.script(Set.of("recording", "onednn", "cpu_kernels")))
                    .close();
        }
    }
}
