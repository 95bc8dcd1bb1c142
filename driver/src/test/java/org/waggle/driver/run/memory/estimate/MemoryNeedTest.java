package org.waggle.driver.run.memory.estimate;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.waggle.common.recipe.Recipe;
import org.waggle.driver.recipe.ShippedRecipe;
import org.waggle.driver.run.memory.estimate.MemoryPart.Owner;
import org.waggle.driver.run.memory.estimate.MemoryPart.When;

class MemoryNeedTest {
    private static final List<MemoryPart> NODE = List.of(
            new MemoryPart(When.ALWAYS, Owner.RUN, "state", 120, ""),
            new MemoryPart(When.ALWAYS, Owner.PROCESS, "base", 8, "").sharedAs("folder"),
            new MemoryPart(When.ALWAYS, Owner.PROCESS, "adapter", 2, ""),
            new MemoryPart(When.ALWAYS, Owner.LANE, "gradients", 1, ""),
            new MemoryPart(When.GRADIENT, Owner.LANE, "activations", 3, ""),
            new MemoryPart(When.GENERATION, Owner.ROLLOUT_LANE, "cache", 5, ""));

    private static MemoryNeed need(int nodes, int replicas) throws IOException {
        Recipe recipe = new ShippedRecipe("arithmetic-grpo.yaml")
                .read(List.of("engine.lanes=2", "engine.rollout-lanes=1", "engine.state-replicas=" + replicas));
        return new MemoryNeed(
                MemoryNeed.Stage.of(Collections.nCopies(nodes, NODE)).toList(), recipe.engine());
    }

    @Test
    void executorsShareTwoVersionsOfEachReplica() throws IOException {
        assertThat(need(1, 2).heapBytes(8)).isEqualTo(60);
        assertThat(need(1, 1).heapBytes(8)).isEqualTo(30);
    }

    @Test
    void aRolloutLaneCountsOnceAndGradientLanesTwice() throws IOException {
        assertThat(Stream.of(1, 2, 8).map(need(1, 1)::offHeapBytes)).containsExactly(16.0, 18.0, 18.0);
    }

    @Test
    void anotherNodeAddsOnlyItsAdapter() throws IOException {
        assertThat(need(2, 1).offHeapBytes(1)).isEqualTo(18);
    }
}
