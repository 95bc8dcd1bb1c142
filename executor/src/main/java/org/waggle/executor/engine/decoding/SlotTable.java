package org.waggle.executor.engine.decoding;

import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.waggle.executor.engine.Padding;

/**
 * Tracks the length, pending token and cache row of each slot of a session. Rows are swapped to keep the active slots
 * first, so that finished ones cost nothing.
 */
final class SlotTable {
    /** Marks a slot with no token to feed: its next token is sampled from the output of a prefill or an append. */
    static final int NOTHING_TO_FEED = -1;

    private final int[] rowOf;
    private final int[] slotOf;
    private final int[] prompts;
    private final int[] lengths;
    private final int[] pending;

    SlotTable(int rows) {
        rowOf = new int[rows];
        slotOf = new int[rows];
        prompts = new int[rows];
        lengths = new int[rows];
        pending = new int[rows];
        Arrays.setAll(rowOf, i -> i);
        Arrays.setAll(slotOf, i -> i);
    }

    int rows() {
        return rowOf.length;
    }

    int row(int slot) {
        return rowOf[slot];
    }

    int slot(int row) {
        return slotOf[row];
    }

    /** Returns a slot's total of prompt, appended and sampled tokens. */
    int length(int slot) {
        return lengths[slot];
    }

    /** Returns the token that was sampled but not yet fed, or {@link #NOTHING_TO_FEED}. */
    int pending(int slot) {
        return pending[slot];
    }

    /** Returns the number of tokens sampled since the slot's prompt or last append. */
    int sampledTokens(int slot) {
        return lengths[slot] - prompts[slot];
    }

    void seat(int slot, int length) {
        prompts[slot] = length;
        lengths[slot] = length;
        pending[slot] = NOTHING_TO_FEED;
    }

    /**
     * Records that tokens were appended to a slot. A non-empty append also clears the pending token, which was fed with
     * it.
     */
    void extend(int slot, int tokens) {
        lengths[slot] += tokens;
        prompts[slot] = lengths[slot];
        if (tokens > 0) {
            pending[slot] = NOTHING_TO_FEED;
        }
    }

    void append(int slot, int token) {
        lengths[slot]++;
        pending[slot] = token;
    }

    void replace(int slot, int token) {
        pending[slot] = token;
    }

    /** Copies the lengths and pending token of slot {@code from[i]} to slot {@code to[i]}, for all i at once. */
    void copy(int[] from, int[] to) {
        for (int[] bySlot : List.of(prompts, lengths, pending)) {
            int[] before = bySlot.clone();
            IntStream.range(0, from.length).forEach(i -> bySlot[to[i]] = before[from[i]]);
        }
    }

    /** Returns the maximum sequence length over all slots. */
    int longest() {
        return Arrays.stream(lengths).max().orElse(0);
    }

    /** Returns the highest row of the given slots, plus one. */
    int rowsUsed(int[] slots) {
        return Arrays.stream(slots).map(slot -> rowOf[slot]).max().orElse(-1) + 1;
    }

    /**
     * Swaps rows so that the given slots occupy the first rows.
     *
     * @return [2, n]: old row, new row of every slot that moved
     */
    int[] gather(int[] slots) {
        boolean[] wanted = new boolean[rowOf.length];
        for (int slot : slots) {
            wanted[slot] = true;
        }
        int[] before = rowOf.clone();
        int hole = 0;
        for (int slot : slots) {
            if (rowOf[slot] >= slots.length) {
                while (wanted[slotOf[hole]]) {
                    hole++;
                }
                exchange(slot, slotOf[hole]);
            }
        }
        return movesSince(before);
    }

    /** Like {@link #gather}, but puts distinct slots in the given order. */
    int[] arrange(int[] slots) {
        int[] before = rowOf.clone();
        for (int row = 0; row < slots.length; row++) {
            exchange(slots[row], slotOf[row]);
        }
        return movesSince(before);
    }

    private int[] movesSince(int[] before) {
        int[] moved = IntStream.range(0, rowOf.length)
                .filter(slot -> rowOf[slot] != before[slot])
                .toArray();
        return Padding.pairs(
                Arrays.stream(moved).map(slot -> before[slot]).toArray(),
                Arrays.stream(moved).map(this::row).toArray());
    }

    private void exchange(int one, int other) {
        int row = rowOf[one];
        rowOf[one] = rowOf[other];
        rowOf[other] = row;
        slotOf[rowOf[one]] = one;
        slotOf[rowOf[other]] = other;
    }
}
