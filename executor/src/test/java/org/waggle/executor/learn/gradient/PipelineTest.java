package org.waggle.executor.learn.gradient;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.Phaser;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.waggle.common.data.Seed;
import org.waggle.executor.engine.Turn;

@Timeout(60)
class PipelineTest {
    private static final List<Integer> BATCHES = IntStream.range(0, 70).boxed().toList();

    private static void delay(int batch, int place) {
        LockSupport.parkNanos(Math.floorMod(new Seed(batch).at(place).bits(), 500_000));
    }

    @Test
    void batchesComeToEachStationInOrderWhateverTheirDelays() {
        List<List<Integer>> stations = List.of(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());

        Pipeline.run(
                4,
                BATCHES,
                (batch, turn) -> IntStream.range(0, 3).forEach(station -> {
                    delay(batch, station);
                    turn.inOrder(station, () -> stations.get(station).add(batch));
                }));

        assertThat(stations).containsOnly(BATCHES);
    }

    @Test
    void exactlyThePlannedNumberOfBatchesIsUnderWay() {
        Phaser together = new Phaser(Pipeline.depth(4));
        AtomicInteger running = new AtomicInteger();
        AtomicInteger most = new AtomicInteger();

        Pipeline.run(4, BATCHES, (batch, turn) -> {
            most.accumulateAndGet(running.incrementAndGet(), Math::max);
            together.arriveAndAwaitAdvance();
            running.decrementAndGet();
        });

        assertThat(most).hasValue(7);
    }

    @Test
    void aFailureCancelsTheLaterBatchesAndIsThrownOnceNoneIsRunning() {
        AtomicInteger running = new AtomicInteger();
        List<Integer> done = new ArrayList<>();

        BiConsumer<Integer, Turn> work = (batch, turn) -> {
            running.incrementAndGet();
            try {
                delay(batch, 0);
                turn.inOrder("loss", () -> done.add(10 / (10 - batch)));
            } finally {
                running.decrementAndGet();
            }
        };

        assertThatThrownBy(() -> Pipeline.run(4, BATCHES, work)).hasMessage("/ by zero");

        assertThat(running).hasValue(0);
        assertThat(done).hasSize(10);
    }

    @Test
    void anInterruptOfTheTaskCancelsItsBatches() {
        Thread task = Thread.currentThread();
        List<Integer> endless = IntStream.range(0, 1_000_000).boxed().toList();

        BiConsumer<Integer, Turn> work = (batch, turn) -> {
            if (batch == 0) {
                task.interrupt();
            }
            delay(batch, 0);
        };

        assertThatThrownBy(() -> Pipeline.run(2, endless, work))
                .isInstanceOf(CancellationException.class)
                .hasMessage("The task was interrupted between micro-batches");

        assertThat(Thread.interrupted()).isTrue();
    }
}
