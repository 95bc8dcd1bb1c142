package org.waggle.executor.engine.decoding;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.waggle.common.data.Seed;

class KeyPoolTest {
    @Test
    void equalPromptsAreFilledOnceEvenIfTheyAreSeatedApart() {
        KeyPool pool = new KeyPool(16, 1000);
        assertThat(seat(pool, 0, new int[500])).hasSize(1);
        IntStream.range(1, 16)
                .forEach(slot -> assertThat(seat(pool, slot, new int[500])).isEmpty());
        assertThat(seat(pool, 0, new int[499])).hasSize(1);
    }

    @Test
    void thePoolDoesNotGrowWithThePromptsThatHaveLeft() {
        KeyPool pool = new KeyPool(8, 1000);
        for (int group = 0; group < 100; group++) {
            int[] prompt = new int[400];
            prompt[0] = group;
            IntStream.range(0, 8).forEach(slot -> seat(pool, slot, prompt));
            // Two prompts while one replaces the other, 32 places a slot, and the spare half.
            assertThat(pool.size()).isLessThanOrEqualTo((2 * 400 + 8 * 32) * 3 / 2);
        }
    }

    @Test
    void slotsWithOnePromptAreConsecutive() {
        KeyPool pool = new KeyPool(6, 100);
        IntStream.range(0, 6).forEach(slot -> seat(pool, slot, new int[] {slot % 2}));
        assertThat(pool.byPrompt(new int[] {0, 1, 2, 3, 5})).containsExactly(0, 2, 1, 3, 5);
    }

    /** An array stands in for the tensor, and tokens for their keys. Small pools are often at their limit. */
    @Test
    void everySlotFindsItsTokensWithinTheLimitAfterRandomChanges() {
        for (int run = 0; run < 200; run++) {
            Seed seed = new Seed(run);
            int slots = 1 + (int) seed.at("slots").below(6);
            Simulation simulation =
                    new Simulation(slots, 3 + (int) seed.at("length").below(150));
            for (int change = 0; change < 60; change++) {
                simulation.change(seed.at(change));
                IntStream.range(0, slots).forEach(simulation::assertHoldsItsTokens);
            }
        }
    }

    private static List<KeyPool.Copy> seat(KeyPool pool, int slot, int[] prompt) {
        pool.seat(slot, prompt);
        pool.place();
        return pool.fillPrompt(slot, 0);
    }

    private static final class Simulation {
        private final int maxLength;
        private final KeyPool pool;
        private final List<int[]> bySlot;
        private int[] places = {};

        Simulation(int slots, int maxLength) {
            this.maxLength = maxLength;
            this.pool = new KeyPool(slots, maxLength);
            this.bySlot = new ArrayList<>(Collections.nCopies(slots, new int[0]));
            IntStream.range(0, slots).forEach(slot -> seat(slot, new int[] {slot}));
        }

        void change(Seed seed) {
            int slot = (int) seed.at("slot").below(bySlot.size());
            int other = (int) seed.at("other").below(bySlot.size());
            int length = 1 + (int) seed.at("length").below(maxLength - 2);
            switch ((int) seed.at("kind").below(4)) {
                case 0 -> seat(slot, IntStream.range(other, other + length).toArray());
                case 1 -> {
                    pool.fork(new int[] {slot, other}, new int[] {other, slot});
                    Collections.swap(bySlot, slot, other);
                    place();
                }
                case 2 -> {
                    pool.fork(new int[] {other}, new int[] {slot});
                    bySlot.set(slot, bySlot.get(other));
                    place();
                }
                default -> extend(slot, Math.min(length, maxLength - bySlot.get(slot).length), seed);
            }
        }

        void assertHoldsItsTokens(int slot) {
            int[] tokens = bySlot.get(slot);
            int[] keys = pool.feed(slot, tokens.length - 1, tokens.length);
            assertThat(IntStream.concat(
                                    Arrays.stream(places, keys[0], keys[0] + keys[1]),
                                    Arrays.stream(places, keys[2], keys[3]))
                            .toArray())
                    .isEqualTo(tokens);
            assertThat(pool.size()).isLessThanOrEqualTo(bySlot.size() * maxLength);
        }

        private void seat(int slot, int[] prompt) {
            pool.seat(slot, prompt);
            place();
            copy(prompt, pool.fillPrompt(slot, 0));
            bySlot.set(slot, prompt);
            extend(slot, 1, new Seed(slot));
        }

        private void extend(int slot, int count, Seed seed) {
            int from = bySlot.get(slot).length;
            int[] tokens = Arrays.copyOf(bySlot.get(slot), from + count);
            pool.reserve(slot, tokens.length);
            place();
            int[] keys = pool.feed(slot, from, tokens.length);
            for (int i = 0; i < count; i++) {
                tokens[from + i] = (int) seed.at(i).below(1_000_000);
                places[keys[KeyPool.COLUMNS * i + 3] - 1] = tokens[from + i];
            }
            bySlot.set(slot, tokens);
        }

        private void place() {
            KeyPool.Moves moves = pool.place();
            int[] old = places;
            places = moves.isRepacked() ? new int[pool.size()] : old;
            copy(old, moves.copies());
        }

        private void copy(int[] source, List<KeyPool.Copy> copies) {
            copies.forEach(copy -> System.arraycopy(source, copy.from(), places, copy.to(), copy.places()));
        }
    }
}
