package org.waggle.driver.train.stage.device;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.waggle.common.data.Precision;
import org.waggle.common.recipe.EngineRecipe;
import org.waggle.common.recipe.GradientCheckpointing;
import org.waggle.common.recipe.GradientTransport;
import org.waggle.common.recipe.Offload;
import org.waggle.common.recipe.PlacementRecipe;
import org.waggle.executor.engine.TextShape;
import org.waggle.executor.model.architecture.LlamaConfig;
import org.waggle.executor.model.policy.DummyModel;

/** What a person is told of sampling. */
class BatchInvarianceStageTest {
    private static final TextShape SHAPE =
            new LlamaConfig(20_000, 192, 320, 12, 6, 2, 32, 16, 10_000, 1e-5, true).shape();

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
    @Tag("slow")
    void nothingIsToldWhereCompanyDoesNotMatter() {
        assertThat(BatchInvarianceStage.here(DummyModel.of(SHAPE).spec().modality(), engine(Precision.FLOAT32)))
                .isEmpty();
        assertThat(BatchInvarianceStage.message(0, engine(Precision.BFLOAT16))).isEmpty();
    }

    @Test
    void precisionAndCompanyAreTold() {
        assertThat(BatchInvarianceStage.message(5, engine(Precision.BFLOAT16)))
                .startsWith("bfloat16 sampling is not batch-invariant on this hardware (observed with 5");
    }
}
