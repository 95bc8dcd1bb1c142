package org.waggle.executor.model.selftest;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;
import org.waggle.common.data.Precision;

class ModelOutcomeTest {
    @Test
    void oneDifferentBitMakesOnlyItsStageUnrepeatable() {
        TinyModel model = TinyModel.all().get(0);
        TinyStep first = TinyStep.on(OptionalInt.empty(), Precision.FLOAT32, model);
        TinyStep second = TinyStep.on(OptionalInt.empty(), Precision.FLOAT32, model);
        float[] gradient = second.backpropagated().gradient();
        gradient[7] = Math.nextUp(gradient[7]);

        assertThat(ModelOutcome.of(first, second).repeatable())
                .isEqualTo(Map.of(
                        "decode",
                        true,
                        "sampling",
                        true,
                        "forward pass",
                        true,
                        "backward pass",
                        false,
                        "update",
                        true));
    }
}
