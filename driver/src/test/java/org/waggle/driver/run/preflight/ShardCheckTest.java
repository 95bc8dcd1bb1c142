package org.waggle.driver.run.preflight;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.waggle.common.recipe.DeferredRecipeError;
import org.waggle.driver.spark.state.LargeShape;
import org.waggle.executor.model.policy.ModelSpec;

class ShardCheckTest {
    @Test
    void shardsOfTwoGibibytesAreRefusedWithTheNumberThatWouldDo() {
        ModelSpec model = LargeShape.QWEN_32B.spec();

        // 32,763,876,352 values of 4 bytes are 61.03 times 2 GiB.
        assertThat(new ShardCheck(62, model).findError()).isEmpty();
        assertThat(new ShardCheck(61, model).findError())
                .contains(
                        new DeferredRecipeError(
                                "engine.shards",
                                "Invalid engine.shards: 61 (must be >= 62: policy trains 32,763,876,352 parameters, and a shard holds less than 2 GiB)"));
    }
}
