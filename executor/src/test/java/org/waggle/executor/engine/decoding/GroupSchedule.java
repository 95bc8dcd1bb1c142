package org.waggle.executor.engine.decoding;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.waggle.common.data.Seed;
import org.waggle.common.spi.DecodingSession;

/** Seats groups, and forks, appends to, peeks at and steps their slots, while it records what each slot should hold. */
final class GroupSchedule {
    /** Lengths around the sizes of windows, tiles and ranges. Two prompts differ only in their tokens. */
    private static final int[] PROMPT_LENGTHS = {1, 5, 5, 17, 49, 90};

    private final DecodingSession session;
    private final int maxLength;
    private final Seed seed;
    private final List<List<Integer>> bySlot;
    private final List<Sample> samples = new ArrayList<>();
    private int choices;

    /** A sequence, with the log-probability of its last token and the entropy of the distribution that it came from. */
    record Sample(List<Integer> tokens, float logp, float entropy) {}

    GroupSchedule(DecodingSession session, int maxLength, Seed seed) {
        this.session = session;
        this.maxLength = maxLength;
        this.seed = seed;
        this.bySlot = new ArrayList<>(Collections.nCopies(session.slots(), List.of()));
    }

    List<Sample> samples() {
        return samples;
    }

    /** Takes one random action and one step in each round. */
    void run(int rounds) {
        seatAny(IntStream.range(0, session.slots()).toArray());
        for (int round = 0; round < rounds; round++) {
            switch (below(5)) {
                case 0 -> seatAny(some(0.3, 0));
                case 1 -> forkAny(some(0.4, 0));
                case 2 -> append(some(0.4, 41), 1 + below(40));
                case 3 -> peek(some(0.5, 1));
                default -> step(some(0.2, 1));
            }
            step(some(0.8, 1));
        }
    }

    /** Seats slot {@code slots[i]} with one of a few fixed prompts, {@code prompts[i]}. */
    void seat(int[] prompts, int[] slots) {
        List<int[]> all = IntStream.range(0, PROMPT_LENGTHS.length)
                .mapToObj(prompt -> IntStream.range(0, PROMPT_LENGTHS[prompt])
                        .map(i -> (11 * prompt + i * i) % 37)
                        .toArray())
                .toList();
        try (DecodingSession.Prefix prefix = session.prefill(all)) {
            session.seat(prefix, prompts, slots);
        }
        for (int i = 0; i < slots.length; i++) {
            bySlot.set(slots[i], Arrays.stream(all.get(prompts[i])).boxed().toList());
        }
    }

    void fork(int[] from, int[] to) {
        session.fork(from, to);
        Map<Integer, List<Integer>> forks = new TreeMap<>();
        IntStream.range(0, to.length).forEach(i -> forks.put(to[i], bySlot.get(from[i])));
        forks.forEach(bySlot::set);
    }

    void append(int[] slots, int length) {
        int[][] tokens = new int[slots.length][];
        for (int i = 0; i < slots.length; i++) {
            tokens[i] = IntStream.range(0, length).map(any -> below(37)).toArray();
            extend(slots[i], tokens[i]);
        }
        session.append(slots, tokens);
    }

    void step(int... slots) {
        float[] uniforms = new float[slots.length];
        IntStream.range(0, slots.length).forEach(i -> uniforms[i] = (float) uniform());
        DecodingSession.Draw draw = session.step(slots, uniforms, RandomSchedule.SETTINGS);
        for (int i = 0; i < slots.length; i++) {
            extend(slots[i], draw.tokens()[i]);
            samples.add(new Sample(bySlot.get(slots[i]), draw.logpPolicy()[i], draw.entropy()[i]));
        }
    }

    private void seatAny(int[] slots) {
        int[] two = {below(PROMPT_LENGTHS.length), below(PROMPT_LENGTHS.length)};
        seat(Arrays.stream(slots).map(any -> two[below(2)]).toArray(), slots);
    }

    private void forkAny(int[] to) {
        fork(Arrays.stream(to).map(any -> below(session.slots())).toArray(), to);
    }

    private void peek(int[] slots) {
        session.peek(slots, 1, Collections.nCopies(slots.length, new int[0]), 1);
    }

    private void extend(int slot, int... tokens) {
        List<Integer> longer = new ArrayList<>(bySlot.get(slot));
        Arrays.stream(tokens).forEach(longer::add);
        bySlot.set(slot, longer);
    }

    /** Chooses among the slots that have room for this many tokens. */
    private int[] some(double share, int room) {
        return IntStream.range(0, session.slots())
                .filter(slot -> uniform() < share && bySlot.get(slot).size() + room <= maxLength)
                .toArray();
    }

    private int below(int bound) {
        return (int) seed.at(choices++).below(bound);
    }

    private double uniform() {
        return seed.at(choices++).uniform();
    }
}
