package org.waggle.executor.rollout.vllm;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.waggle.common.data.Precision;
import org.waggle.common.recipe.AdapterRecipe;

class ProbeCheckTest {
    private static final AdapterRecipe LORA = new AdapterRecipe.Lora(16, 16, List.of("q_proj"));
    private static final float[] INITIAL = {-2};
    private static final VersionProbe UPDATED = new VersionProbe(new int[] {1, 2}, new float[] {-1.9f});

    private static ProbeCheck afterAnExactFirstProbe(Precision precision, AdapterRecipe adapter) {
        return ProbeCheck.of(0, precision, adapter).after(new VersionProbe(new int[] {1, 2}, INITIAL), INITIAL);
    }

    @Test
    void anAdapterInBfloat16MayDifferByTheRoundingOfItsProducts() {
        ProbeCheck check = afterAnExactFirstProbe(Precision.BFLOAT16, LORA);

        assertThat(check.mismatch(UPDATED, new float[] {-1.912f})).isEmpty();
        assertThat(check.mismatch(UPDATED, INITIAL).orElseThrow()).contains("an earlier version");
    }

    @Test
    void otherwiseAnExactFirstProbeTightensTheTolerance() {
        assertThat(List.of(
                        afterAnExactFirstProbe(Precision.FLOAT32, LORA),
                        afterAnExactFirstProbe(Precision.BFLOAT16, new AdapterRecipe.None())))
                .allSatisfy(check -> assertThat(
                                check.mismatch(UPDATED, new float[] {-1.902f}).orElseThrow())
                        .contains("above the tolerance of 0.0010"));
    }
}
