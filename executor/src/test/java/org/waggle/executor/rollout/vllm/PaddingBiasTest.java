package org.waggle.executor.rollout.vllm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.waggle.executor.rollout.RolloutWorker;

class PaddingBiasTest {
    @Test
    void onlyTheRowsBeyondTheVocabularyAreBiased() {
        assertThat(PaddingBias.of(5, 7)).isEqualTo(Map.of(5, -100, 6, -100));
        assertThat(PaddingBias.of(RolloutWorker.ALL_TOKENS, 7)).isEmpty();
    }

    @Test
    void moreRowsThanAServerTakesAreRefused() {
        assertThat(PaddingBias.of(5, 1029)).hasSize(1024);
        assertThatThrownBy(() -> PaddingBias.of(5, 1030))
                .hasMessageContaining(
                        "1,025 rows of padding that its teacher lacks, and vLLM can suppress at most 1,024");
    }
}
