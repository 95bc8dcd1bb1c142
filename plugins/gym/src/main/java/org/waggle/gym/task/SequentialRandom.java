package org.waggle.gym.task;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.waggle.common.data.Seed;

/** A sequential random number generator whose n-th value is a function of the seed and n. */
final class SequentialRandom {
    private final Seed seed;
    private long drawn;

    SequentialRandom(Seed seed) {
        this.seed = seed;
    }

    private Seed next() {
        return seed.at(drawn++);
    }

    /** Samples uniformly from {@code low} to {@code high}, inclusive. */
    long from(long low, long high) {
        return low + next().below(high - low + 1);
    }

    /** Samples uniformly from {@code low} to {@code high}, inclusive. */
    int from(int low, int high) {
        return (int) from((long) low, high);
    }

    /** Returns true with the given probability. */
    boolean with(double probability) {
        return next().uniform() < probability;
    }

    /** Returns a uniformly random element. */
    <T> T of(List<T> choices) {
        return choices.get(from(0, choices.size() - 1));
    }

    /** Returns a shuffled copy (Fisher-Yates). */
    <T> List<T> shuffled(List<T> things) {
        List<T> shuffled = new ArrayList<>(things);
        for (int index = shuffled.size() - 1; index > 0; index--) {
            Collections.swap(shuffled, index, from(0, index));
        }
        return shuffled;
    }
}
