package org.waggle.common.swarm;

import java.util.stream.IntStream;
import org.waggle.common.data.Seed;

/** A seeded permutation of the integers in [0, bound), by a lazy Fisher-Yates shuffle. */
final class SeededOrder {
    private final int[] numbers;
    private final Seed seed;
    private int taken;

    SeededOrder(int bound, Seed seed) {
        this.numbers = IntStream.range(0, bound).toArray();
        this.seed = seed;
    }

    boolean hasNext() {
        return taken < numbers.length;
    }

    int next() {
        int other = taken + (int) seed.at(taken).below(numbers.length - taken);
        int number = numbers[other];
        numbers[other] = numbers[taken];
        taken++;
        return number;
    }
}
