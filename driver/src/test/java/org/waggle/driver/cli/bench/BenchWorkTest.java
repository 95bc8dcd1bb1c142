package org.waggle.driver.cli.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.waggle.driver.recipe.ShippedRecipe;

/** What is counted. */
class BenchWorkTest {
    @Test
    void promptsCountOnceForAGroupAndLastTokensNever() throws IOException {
        BenchWork work = BenchWork.of(new ShippedRecipe("bench-against-trl.yaml").read(List.of()));

        // Two groups a lane: a prompt of 46 tokens, and of eight completions 63 tokens each.
        assertThat(work.tokens()).isEqualTo(2 * (46 + 8 * 63));
        assertThat(work.scored()).isEqualTo(2 * 8 * 64);
    }
}
