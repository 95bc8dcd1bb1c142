package org.waggle.driver.spark;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Test;
import org.waggle.common.spi.Reward;
import org.waggle.executor.guard.Guarded;
import org.waggle.executor.reward.Finished;

class TaskGpusTest {
    /** A plugin's wrapper around a reward model has a time limit by default, and so runs on a pooled thread. */
    @Test
    void aRewardWithATimeLimitSeesTheGpuOfItsCurrentTask() throws Exception {
        Guarded<Reward> reward = new Guarded<>("reward", new Finished(), 600);
        Callable<List<String>> seen = () -> reward.call("a group", any -> TaskGpus.addresses());

        assertThat(TaskGpus.with(List.of("3"), seen).call()).containsExactly("3");
        assertThat(seen.call()).isEmpty();
    }
}
