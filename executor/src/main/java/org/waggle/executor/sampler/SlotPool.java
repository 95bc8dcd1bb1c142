package org.waggle.executor.sampler;

import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.stream.IntStream;
import org.waggle.common.spi.DecodingSession;

/** The free slots of a decoding session, and the prompts that wait for their prefill. */
public final class SlotPool {
    private final DecodingSession session;
    private final Queue<Integer> free = new PriorityQueue<>();
    private final List<Seat> taken = new ArrayList<>();

    private record Seat(int slot, int[] prompt) {}

    /** A pool of all slots of a session. */
    public SlotPool(DecodingSession session) {
        this.session = session;
        IntStream.range(0, session.slots()).forEach(free::add);
    }

    /** Returns the number of free slots. */
    public int free() {
        return free.size();
    }

    /**
     * Returns whether at least a quarter of the slots are free. Refilling waits for this, because prefilling a few
     * prompts costs nearly as much as prefilling many.
     */
    public boolean isWorthRefilling() {
        return free.size() * 4 >= session.slots();
    }

    /** Returns the lowest free slot, which holds the prompt after the next {@link #prefill}. */
    public int take(int[] prompt) {
        int slot = free.remove();
        taken.add(new Seat(slot, prompt));
        return slot;
    }

    /** Frees a slot. */
    public void release(int slot) {
        free.add(slot);
    }

    /**
     * Runs the prompts of the slots taken since the last call through the model. Slots that were given the same prompt
     * array share one forward pass.
     */
    public void prefill() {
        if (taken.isEmpty()) {
            return;
        }
        IdentityHashMap<int[], Integer> rowOfPrompt = new IdentityHashMap<>();
        List<int[]> prompts = new ArrayList<>();
        int[] rows = new int[taken.size()];
        for (int i = 0; i < rows.length; i++) {
            rows[i] = rowOfPrompt.computeIfAbsent(taken.get(i).prompt(), prompt -> {
                prompts.add(prompt);
                return prompts.size() - 1;
            });
        }
        int[] slots = taken.stream().mapToInt(Seat::slot).toArray();
        taken.clear();
        try (DecodingSession.Prefix prefix = session.prefill(prompts)) {
            session.seat(prefix, rows, slots);
        }
    }
}
