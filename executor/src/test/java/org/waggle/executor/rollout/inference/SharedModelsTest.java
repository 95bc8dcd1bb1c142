package org.waggle.executor.rollout.inference;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.OptionalInt;
import org.apache.hadoop.conf.Configuration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.waggle.common.storage.Storage;
import org.waggle.executor.model.ModelChoice;
import org.waggle.executor.model.policy.OpenPolicy;
import org.waggle.executor.model.policy.PolicyCache;
import org.waggle.executor.model.storage.ModelHost;

class SharedModelsTest {
    private final PolicyCache cache = new PolicyCache();
    private final Storage storage = new Storage(new Configuration());
    private int loads;

    private SharedModels on(OptionalInt gpu) {
        return new SharedModels(new ModelHost.Fixed(storage, gpu), cache);
    }

    private PolicyCache.Held<OpenPolicy> hold() {
        return on(OptionalInt.empty()).hold("judge", 1, files -> {
            loads++;
            return new ModelLoader(files).read("src/test/resources/golden/models/qwen3", ModelChoice.NEWEST);
        });
    }

    @AfterEach
    void closeAll() {
        cache.enter("none");
    }

    @Test
    void aModelIsLoadedOnceAndClosedWithItsRun() {
        cache.enter("first");
        hold().close();
        hold().close();
        assertThat(loads).isEqualTo(1);
        cache.forget("first");
        hold().close();
        assertThat(loads).isEqualTo(2);
    }

    @Test
    void anotherRunClosesOnlyModelsThatAreNotInUse() {
        cache.enter("first");
        PolicyCache.Held<OpenPolicy> held = hold();
        cache.enter("second");
        cache.enter("first");
        hold().close();
        held.close();
        assertThat(loads).isEqualTo(1);
        cache.enter("second");
        cache.enter("first");
        hold().close();
        assertThat(loads).isEqualTo(2);
    }

    @Test
    void aTaskWithAGpuDoesNotGetTheCopyOnTheCpu() {
        hold().close();
        assertThatThrownBy(() -> on(OptionalInt.of(0))
                        .hold("judge", 1, files -> new ModelLoader(files).read("gone", ModelChoice.NEWEST)))
                .hasMessage("Cannot read gone: there is no such folder");
    }
}
