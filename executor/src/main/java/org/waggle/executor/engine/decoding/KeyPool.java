package org.waggle.executor.engine.decoding;

import java.nio.IntBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Assigns the places of a pool of keys and values (key_pool.py), each of which holds one token. A prompt has one range
 * of places, which all its slots share. A slot has another range for its own tokens, which doubles as it fills.
 *
 * <p>New and growing ranges go to the end of the pool. When that is reached, the ranges still in use are packed into a
 * new pool with half as many places to spare. A pool never exceeds {@code slots * maxLength} places. This class holds
 * no tensors: after a change, {@link #place} says what to copy.
 */
final class KeyPool {
    /** The values for each token in the result of {@link #feed}. */
    static final int COLUMNS = 4;

    private static final int FIRST_CAPACITY = 32;

    private final int maxLength;
    private final long limit;
    private final SortedMap<Integer, Sequence> bySlot = new TreeMap<>();
    private final Map<IntBuffer, Range> promptsByTokens = new HashMap<>();
    private int size;
    private int end;

    /** A copy of consecutive places. */
    record Copy(int from, int to, int places) {}

    /**
     * The copies that bring ranges to their new places.
     *
     * @param isRepacked whether they go to a new pool of {@link #size} places, and not to unused places of the old one
     */
    record Moves(List<Copy> copies, boolean isRepacked) {}

    private static final class Range {
        private int capacity;
        private int filled;

        /** Where the filled places are now. Until a fork is placed, they are those of its source. */
        private int start;

        private boolean isPlaced;

        Range(int capacity) {
            this.capacity = capacity;
        }

        Range forked() {
            Range fork = new Range(capacity);
            fork.filled = filled;
            fork.start = start;
            return fork;
        }
    }

    private record Sequence(Range prompt, Range own) {}

    KeyPool(int slots, int maxLength) {
        this.maxLength = maxLength;
        this.limit = (long) slots * maxLength;
    }

    /** Returns the number of places. */
    int size() {
        return size;
    }

    /**
     * Starts a sequence in a slot. It shares its prompt with any slot that has an equal one, whenever it was seated.
     */
    void seat(int slot, int[] tokens) {
        Range prompt = promptsByTokens.computeIfAbsent(IntBuffer.wrap(tokens), any -> new Range(tokens.length));
        bySlot.put(slot, new Sequence(prompt, new Range(Math.min(FIRST_CAPACITY, maxLength - tokens.length))));
    }

    /**
     * Returns the copy that fills a slot's placed prompt from the place {@code from} of a prefill, or none if the
     * prompt was filled before.
     */
    List<Copy> fillPrompt(int slot, int from) {
        Range prompt = sequence(slot).prompt();
        if (prompt.filled > 0) {
            return List.of();
        }
        prompt.filled = prompt.capacity;
        return List.of(new Copy(from, prompt.start, prompt.capacity));
    }

    /** Gives slot {@code to[i]} the prompt of slot {@code from[i]} and a copy of its own tokens, for all i at once. */
    void fork(int[] from, int[] to) {
        Map<Integer, Sequence> forks = new TreeMap<>();
        for (int i = 0; i < from.length; i++) {
            Sequence source = sequence(from[i]);
            forks.put(to[i], new Sequence(source.prompt(), source.own().forked()));
        }
        bySlot.putAll(forks);
    }

    /** Makes room for a sequence of this length, including its prompt. */
    void reserve(int slot, int length) {
        Range own = sequence(slot).own();
        int prompt = sequence(slot).prompt().capacity;
        if (length - prompt > own.capacity) {
            own.capacity = Math.min(maxLength - prompt, Math.max(length - prompt, 2 * own.capacity));
            own.isPlaced = false;
        }
    }

    /** Finds places for the ranges that have been added or have grown. */
    Moves place() {
        List<Range> waiting = ranges().filter(range -> !range.isPlaced).toList();
        long needed = waiting.stream().mapToLong(range -> range.capacity).sum();
        if (waiting.isEmpty() || end + needed <= size) {
            return new Moves(append(waiting), false);
        }
        end = 0;
        List<Range> used = ranges().toList();
        promptsByTokens.values().retainAll(new HashSet<>(used));
        List<Copy> copies = append(used);
        size = Math.toIntExact(Math.min(limit, end * 3L / 2));
        return new Moves(copies, true);
    }

    /**
     * Records that a slot's positions in {@code [from, to)} are about to be fed, and returns their rows of the table of
     * {@code attend_pool}, [to - from, 4].
     */
    int[] feed(int slot, int from, int to) {
        Range prompt = sequence(slot).prompt();
        Range own = sequence(slot).own();
        own.filled = to - prompt.capacity;
        return IntStream.range(from - prompt.capacity, own.filled)
                .flatMap(index -> IntStream.of(prompt.start, prompt.capacity, own.start, own.start + index + 1))
                .toArray();
    }

    /** Sorts slots so that those with one prompt are consecutive. */
    int[] byPrompt(int[] slots) {
        return Arrays.stream(slots)
                .distinct()
                .boxed()
                .sorted(Comparator.comparingInt(slot -> sequence(slot).prompt().start))
                .mapToInt(Integer::intValue)
                .toArray();
    }

    private List<Copy> append(List<Range> ranges) {
        List<Copy> copies = new ArrayList<>();
        for (Range range : ranges) {
            if (range.filled > 0) {
                copies.add(new Copy(range.start, end, range.filled));
            }
            range.start = end;
            range.isPlaced = true;
            end = Math.addExact(end, range.capacity);
        }
        return copies;
    }

    private Stream<Range> ranges() {
        return bySlot.values().stream()
                .flatMap(sequence -> Stream.of(sequence.prompt(), sequence.own()))
                .distinct();
    }

    private Sequence sequence(int slot) {
        return Objects.requireNonNull(bySlot.get(slot));
    }
}
