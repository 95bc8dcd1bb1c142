package org.waggle.executor.engine.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import ai.djl.Device;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class DeviceThreadsTest {
    @Test
    void eachGpuKeepsItsOwnThreadAndPreparesItOnce() {
        List<Thread> prepared = new ArrayList<>();
        DeviceThreads threads = new DeviceThreads(gpu -> prepared.add(Thread.currentThread()));

        List<Thread> used = Stream.of(0, 1, 0, 1)
                .map(gpu -> threads.run(Device.gpu(gpu), Thread::currentThread))
                .toList();

        assertThat(threads.run(Device.cpu(), Thread::currentThread)).isNotIn(used);
        assertThat(prepared)
                .doesNotHaveDuplicates()
                .isEqualTo(used.subList(0, 2))
                .isEqualTo(used.subList(2, 4));
    }

    @Test
    void aCallThatRunsAloneWaitsForThoseOnOtherGpus() {
        DeviceThreads threads = new DeviceThreads(gpu -> {});
        threads.run(Device.gpu(1), () -> "prepared");

        CompletableFuture<String> alone = threads.run(Device.gpu(0), () -> {
            CompletableFuture<String> waiting =
                    CompletableFuture.supplyAsync(() -> threads.runAlone(Device.gpu(1), () -> "done"));
            assertThat(waiting).failsWithin(Duration.ofMillis(200));
            return waiting;
        });

        assertThat(alone.join()).isEqualTo("done");
    }
}
