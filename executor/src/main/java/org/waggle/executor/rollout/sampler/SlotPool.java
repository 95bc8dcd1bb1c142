package org.waggle.executor.rollout.sampler;

import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.waggle.common.spi.DecodingSession;
import org.waggle.executor.engine.Paging;

/** The free slots of a decoding session, and the prompts that wait for their prefill. */
public final class SlotPool {
    private final DecodingSession session;
    private final Optional<Paging> paging;
    private final int slots;
    private final Queue<Integer> free = new PriorityQueue<>();
    private final List<Seat> taken = new ArrayList<>();

    private record Seat(int slot, int[] prompt) {}

    /** A pool of all slots of a session. */
    public SlotPool(DecodingSession session) {
        this.session = session;
        this.paging = Paging.of(session);
        this.slots = paging.map(Paging::allSlots).orElse(session.slots());
        IntStream.range(0, slots).forEach(free::add);
    }

    /** Returns whether this many slots can be taken for a prompt. */
    public boolean hasRoom(int count, int[] prompt) {
        if (count > free.size()) {
            return false;
        }
        return slots - free.size() + count <= session.slots()
                || paging.orElseThrow()
                        .admits(
                                taken.size() + count,
                                Stream.concat(taken.stream().map(Seat::prompt), Stream.of(prompt))
                                        .distinct()
                                        .toList());
    }

    /**
     * Returns whether free slots should be refilled now. Without pages, that waits until a quarter are free, because
     * each refill computes a group's prompt again, and prefilling a few prompts costs nearly as much as prefilling
     * many.
     */
    public boolean isWorthRefilling() {
        return paging.isPresent() || free.size() * 4 >= slots;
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
        paging.ifPresent(pages -> pages.release(slot));
    }

    /** Returns those of the slots that can take the next step; see {@link Paging#ready}. */
    public int[] ready(int[] wanted) {
        return paging.map(pages -> pages.ready(wanted)).orElse(wanted);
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
