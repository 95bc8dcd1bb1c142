package org.waggle.driver.train.stage.device;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.waggle.common.data.Precision;
import org.waggle.common.recipe.EngineRecipe;
import org.waggle.common.recipe.GradientCheckpointing;
import org.waggle.common.recipe.GradientTransport;
import org.waggle.common.recipe.Offload;
import org.waggle.common.recipe.PlacementRecipe;
import org.waggle.executor.engine.runtime.CpuKernels;
import org.waggle.executor.engine.runtime.Libtorch;

class CpuStageTest {
    private static EngineRecipe engine(Precision precision) {
        return new EngineRecipe(
                1,
                1,
                1,
                1,
                1,
                1,
                1,
                GradientTransport.FLOAT32,
                4,
                0,
                64,
                GradientCheckpointing.FALSE,
                Offload.AUTO,
                16,
                precision,
                true,
                1,
                PlacementRecipe.AUTO,
                "2");
    }

    @Test
    void nothingIsToldOfFloat32() {
        assertThat(CpuStage.precision(engine(Precision.FLOAT32))).isEmpty();
    }

    @Test
    void aProcessorWithoutBfloat16IsTold() {
        String told = CpuStage.precision(engine(Precision.BFLOAT16));
        assertThat(told.isEmpty()).isEqualTo(Libtorch.loaded().bfloat16());
        assertThat(told)
                .matches("|this CPU .or its libtorch. does not support bfloat16 arithmetic: falling back to float32.*");
    }

    @Test
    void missingKernelsGetANoteWithTheReason() {
        assertThat(CpuStage.note(new CpuKernels("portable", ""))).isEmpty();
        assertThat(CpuStage.note(new CpuKernels(CpuKernels.NONE, "they need Linux")))
                .isEqualTo("the CPU kernels are not in use, so computing takes more time and memory (they need Linux)");
    }
}
