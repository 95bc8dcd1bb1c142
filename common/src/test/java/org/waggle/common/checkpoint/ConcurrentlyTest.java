package org.waggle.common.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.waggle.common.failure.RunException;

class ConcurrentlyTest {
    private static void await(CountDownLatch latch) {
        try {
            assertThat(latch.await(5, TimeUnit.MINUTES)).isTrue();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    void theFirstDamagedFileIsReportedEvenIfALaterOneIsFoundSooner() {
        CountDownLatch later = new CountDownLatch(1);

        Consumer<String> check = file -> {
            switch (file) {
                case "first" -> await(later);
                case "later" -> later.countDown();
                default -> {
                    return;
                }
            }
            throw RunException.input("Cannot read %s", file);
        };

        assertThatThrownBy(() -> Concurrently.check(List.of("intact", "first", "later"), check))
                .isInstanceOf(RunException.class)
                .hasMessage("Cannot read first");
    }

    @Test
    void anInterruptNeitherEndsTheCheckNorIsLost() {
        Set<Integer> checked = ConcurrentHashMap.newKeySet();

        Thread.currentThread().interrupt();
        Concurrently.check(IntStream.range(0, 2100).boxed().toList(), checked::add);

        assertThat(Thread.interrupted()).isTrue();
        assertThat(checked).hasSize(2100);
    }
}
