package org.waggle.executor.engine.decoding;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.data.Seed;
import org.waggle.common.spi.DecodingSession;

/** Plays multi-turn sequences in a session. A seed decides which are seated, appended to, stepped or idle, and when. */
final class RandomSchedule {
    static final SamplingSettings SETTINGS = new SamplingSettings(0.9, 0, 1, 0, 40);

    private final DecodingSession session;
    private final Seed seed;
    private final Map<Integer, Play> bySlot = new TreeMap<>();
    private int choices;

    /** One sequence: its prompt and each observation are followed by 1 to 4 sampled tokens. */
    static final class Play {
        final List<Integer> tokens = new ArrayList<>();
        /** By the position of the sampled token. */
        final Map<Integer, Float> logp = new TreeMap<>();

        private final Queue<Integer> inputs = new ArrayDeque<>();
        private final Seed seed;
        private int toSample;

        /** Takes the lengths of the prompt and of the observations. */
        Play(int... lengths) {
            Arrays.stream(lengths).forEach(inputs::add);
            seed = new Seed(Arrays.hashCode(lengths));
        }

        private int[] nextInput() {
            Seed own = seed.at("input").at(tokens.size());
            int[] input = IntStream.range(0, inputs.remove())
                    .map(i -> (int) own.at(i).below(37))
                    .toArray();
            Arrays.stream(input).forEach(tokens::add);
            toSample = 1 + (int) own.at("turn").below(4);
            return input;
        }
    }

    RandomSchedule(DecodingSession session, Seed seed) {
        this.session = session;
        this.seed = seed;
    }

    void run(List<Play> plays) {
        Queue<Play> waiting = new ArrayDeque<>(plays);
        while (!waiting.isEmpty() || !bySlot.isEmpty()) {
            seat(waiting);
            append(some(play -> play.toSample == 0));
            step(some(play -> play.toSample > 0));
            bySlot.values().removeIf(play -> play.toSample == 0 && play.inputs.isEmpty());
        }
    }

    private void seat(Queue<Play> waiting) {
        List<int[]> prompts = new ArrayList<>();
        int[] slots = new int[session.slots()];
        for (int slot = session.slots() - 1; slot >= 0 && !waiting.isEmpty(); slot--) {
            if (!bySlot.containsKey(slot) && chance()) {
                bySlot.put(slot, waiting.element());
                slots[prompts.size()] = slot;
                prompts.add(waiting.remove().nextInput());
            }
        }
        try (DecodingSession.Prefix prefix = session.prefill(prompts)) {
            session.seat(prefix, IntStream.range(0, prompts.size()).toArray(), Arrays.copyOf(slots, prompts.size()));
        }
    }

    private void append(int[] slots) {
        session.append(
                slots,
                Arrays.stream(slots).mapToObj(slot -> play(slot).nextInput()).toArray(int[][]::new));
    }

    private void step(int[] slots) {
        float[] uniforms = new float[slots.length];
        for (int i = 0; i < slots.length; i++) {
            Play play = play(slots[i]);
            uniforms[i] = (float) play.seed.at(play.tokens.size()).uniform();
        }
        DecodingSession.Draw draw = session.step(slots, uniforms, SETTINGS);
        for (int i = 0; i < slots.length; i++) {
            Play play = play(slots[i]);
            play.logp.put(play.tokens.size(), draw.logpPolicy()[i]);
            play.tokens.add(draw.tokens()[i]);
            play.toSample--;
        }
    }

    private Play play(int slot) {
        return Objects.requireNonNull(bySlot.get(slot));
    }

    private int[] some(Predicate<Play> ready) {
        return bySlot.keySet().stream()
                .mapToInt(Integer::intValue)
                .filter(slot -> ready.test(play(slot)) && chance())
                .toArray();
    }

    private boolean chance() {
        return seed.at(choices++).uniform() < 0.6;
    }
}
