package org.waggle.executor.engine.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.waggle.executor.engine.runtime.Determinism.Algorithms.DEFAULT;
import static org.waggle.executor.engine.runtime.Determinism.Algorithms.DETERMINISTIC;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Phaser;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.waggle.executor.engine.runtime.Determinism.Algorithms;

@Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class DeterminismTest {
    private final AtomicReference<Algorithms> selected = new AtomicReference<>(DEFAULT);
    private final Determinism determinism = new Determinism(selected::set);

    @Test
    void everyCallKeepsItsOwnAlgorithmsWhileOtherThreadsAskForOthers() {
        List<CompletableFuture<Boolean>> threads = IntStream.range(0, 4)
                .mapToObj(thread -> onNewThread(() -> IntStream.range(0, 300)
                        .allMatch(call -> keeps((call + thread) % 3 == 0 ? DETERMINISTIC : DEFAULT))))
                .toList();

        assertThat(threads).allMatch(CompletableFuture::join);
    }

    @Test
    void callsWithTheSameAlgorithmsRunTogether() {
        Phaser both = new Phaser(2);
        CompletableFuture<Integer> other =
                onNewThread(() -> determinism.with(DETERMINISTIC, both::arriveAndAwaitAdvance));

        assertThat(determinism.with(DETERMINISTIC, both::arriveAndAwaitAdvance)).isEqualTo(other.join());
    }

    @Test
    void aForwardPassAndABackwardPassRunTogetherWhicheverStartsFirst() {
        Supplier<Algorithms> backward = () -> determinism.with(DETERMINISTIC, selected::get);
        Supplier<Algorithms> forward = () -> determinism.with(Algorithms.EITHER, selected::get);

        assertThat(determinism.with(DETERMINISTIC, () -> onNewThread(forward).join()))
                .isEqualTo(DETERMINISTIC);
        assertThat(forward.get()).isEqualTo(DEFAULT);
        assertThat(determinism.with(
                        Algorithms.EITHER, () -> onNewThread(backward).join()))
                .isEqualTo(DETERMINISTIC);
    }

    @Test
    void aFailedCallDoesNotBlockTheNextSwitch() {
        assertThatThrownBy(() -> determinism.with(DETERMINISTIC, () -> Integer.parseInt("x")))
                .hasMessageContaining("\"x\"");

        assertThat(keeps(DEFAULT)).isTrue();
    }

    private boolean keeps(Algorithms algorithms) {
        return determinism.with(
                algorithms, () -> IntStream.range(0, 10_000).allMatch(any -> selected.get() == algorithms));
    }

    private static <T> CompletableFuture<T> onNewThread(Supplier<T> work) {
        return CompletableFuture.supplyAsync(work, task -> new Thread(task).start());
    }
}
