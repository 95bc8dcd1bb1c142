package org.waggle.executor.sampler;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.waggle.common.spi.DecodingSession;

/**
 * Continuous batching (Yu et al., Orca, OSDI 2022): a closed sequence frees its slot for the next one at once, and the
 * prompt of a group is computed once. Slots are refilled when a quarter of them is free, as computing a few prompts
 * costs nearly as much as computing many. A sequence that waits between turns is never evicted, so its next turn
 * computes only the appended tokens.
 */
public final class ContinuousBatch extends GeneratorLoop {
    private final DecodingSession session;
    private final Queue<Turn> waiting = new ArrayDeque<>();
    private final Queue<Integer> free = new PriorityQueue<>();
    private final Map<Integer, Integer> slotOfSequence = new HashMap<>();
    private final SortedMap<Integer, Turn> continuingBySlot = new TreeMap<>();
    private final SortedMap<Integer, LiveTurn> liveBySlot = new TreeMap<>();

    /** A generator over all slots of a session, which the caller closes. */
    public ContinuousBatch(DecodingSession session) {
        this.session = session;
        IntStream.range(0, session.slots()).forEach(free::add);
    }

    @Override
    public void isolate() {
        post(session::isolate);
    }

    @Override
    protected void begin(Turn turn) {
        Integer slot = slotOfSequence.get(turn.sequence());
        if (slot == null) {
            waiting.add(turn);
        } else {
            continuingBySlot.put(slot, turn);
        }
    }

    @Override
    protected void release(int sequence) {
        Integer slot = slotOfSequence.remove(sequence);
        if (slot != null) {
            free.add(slot);
        }
    }

    @Override
    protected boolean advance() {
        if (!continuingBySlot.isEmpty()) {
            // Turns that are requested during this pass join the next step too.
            append();
            return true;
        }
        int admitted = Math.min(waiting.size(), free.size());
        if (admitted > 0 && (free.size() * 4 >= session.slots() || liveBySlot.isEmpty())) {
            refill(admitted);
        }
        if (liveBySlot.isEmpty()) {
            return false;
        }
        step();
        return true;
    }

    private void append() {
        session.append(
                continuingBySlot.keySet().stream().mapToInt(Integer::intValue).toArray(),
                continuingBySlot.values().stream().map(Turn::appended).toArray(int[][]::new));
        continuingBySlot.forEach((slot, turn) -> liveBySlot.put(slot, new LiveTurn(turn, session)));
        continuingBySlot.clear();
    }

    private void refill(int count) {
        IdentityHashMap<int[], Integer> rowOfPrompt = new IdentityHashMap<>();
        List<int[]> prompts = new ArrayList<>();
        int[] rows = new int[count];
        int[] slots = new int[count];
        for (int i = 0; i < count; i++) {
            Turn turn = waiting.remove();
            rows[i] = rowOfPrompt.computeIfAbsent(turn.context(), prompt -> {
                prompts.add(prompt);
                return prompts.size() - 1;
            });
            slots[i] = free.remove();
            slotOfSequence.put(turn.sequence(), slots[i]);
            liveBySlot.put(slots[i], new LiveTurn(turn, session));
        }
        try (DecodingSession.Prefix prefix = session.prefill(prompts)) {
            session.seat(prefix, rows, slots);
        }
    }

    private void step() {
        LiveTurn first = live(liveBySlot.firstKey());
        int[] slots = liveBySlot.keySet().stream()
                .mapToInt(Integer::intValue)
                .filter(slot -> live(slot).samplesLike(first))
                .toArray();
        float[] uniforms = new float[slots.length];
        for (int i = 0; i < slots.length; i++) {
            uniforms[i] = live(slots[i]).uniform();
        }
        DecodingSession.Draw draw = session.step(slots, uniforms, first.settings());
        for (int i = 0; i < slots.length; i++) {
            LiveTurn turn = live(slots[i]);
            turn.append(draw, i);
            if (turn.isFinished()) {
                liveBySlot.remove(slots[i]);
                turn.deliver();
            }
        }
    }

    private LiveTurn live(int slot) {
        return Objects.requireNonNull(liveBySlot.get(slot));
    }
}
