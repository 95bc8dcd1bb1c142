package org.waggle.executor.rollout.sampler;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.SortedMap;
import java.util.TreeMap;
import org.waggle.common.spi.DecodingSession;

/**
 * Continuous batching (Yu et al., Orca, OSDI 2022): a closed sequence frees its slot for the next one at once, and the
 * prompt of a group is computed once. A sequence that waits between turns keeps its slot, so its next turn computes
 * only the appended tokens.
 */
public final class ContinuousBatch extends GeneratorLoop {
    private final DecodingSession session;
    private final Queue<Turn> waiting = new ArrayDeque<>();
    private final SlotPool pool;
    private final Map<Integer, Integer> slotOfSequence = new HashMap<>();
    private final SortedMap<Integer, Turn> continuingBySlot = new TreeMap<>();
    private final SortedMap<Integer, LiveTurn> liveBySlot = new TreeMap<>();

    /** A generator over all slots of a session, which the caller closes. */
    public ContinuousBatch(DecodingSession session) {
        this.session = session;
        this.pool = new SlotPool(session);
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
            pool.release(slot);
        }
    }

    @Override
    protected boolean advance() {
        if (!continuingBySlot.isEmpty()) {
            // Turns that are requested during this pass join the next step too.
            append();
            return true;
        }
        if (pool.isWorthRefilling() || liveBySlot.isEmpty()) {
            refill();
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

    private void refill() {
        while (!waiting.isEmpty() && pool.hasRoom(1, waiting.element().context())) {
            Turn turn = waiting.remove();
            int slot = pool.take(turn.context());
            slotOfSequence.put(turn.sequence(), slot);
            liveBySlot.put(slot, new LiveTurn(turn, session));
        }
        pool.prefill();
    }

    private void step() {
        int[] ready = pool.ready(
                liveBySlot.keySet().stream().mapToInt(Integer::intValue).toArray());
        LiveTurn first = live(ready[0]);
        int[] slots = Arrays.stream(ready)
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
