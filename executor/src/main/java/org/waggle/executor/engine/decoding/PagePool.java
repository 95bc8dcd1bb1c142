package org.waggle.executor.engine.decoding;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.waggle.executor.engine.PageLayout;

/**
 * Assigns the pages of the layers with one window (paged_cache.py). Sequences share a page until one of them writes to
 * it, and give it up when their window has passed it. This class holds no tensors: {@link #takeCopies} says what to
 * copy.
 */
final class PagePool {
    /** Pads the tables, and belongs to no sequence. */
    private static final int NONE = 0;

    private final PageLayout layout;
    private final int maxLength;
    private final int[] users;
    private final Deque<Integer> free = new ArrayDeque<>();
    private final Map<Integer, Sequence> bySlot = new HashMap<>();
    private final SortedMap<Integer, Integer> sourceOfCopy = new TreeMap<>();

    /**
     * A slot's part of the pool.
     *
     * @param pages by their index in the sequence
     * @param filled the tokens that have been written
     */
    private record Sequence(int[] pages, int filled) {}

    PagePool(PageLayout layout, int pages, int maxLength) {
        this.layout = layout;
        this.maxLength = maxLength;
        this.users = new int[pages + 1];
        IntStream.rangeClosed(1, pages).forEach(free::add);
    }

    PageLayout layout() {
        return layout;
    }

    /** Returns the number of pages that sequences can have. */
    int size() {
        return users.length - 1;
    }

    int free() {
        return free.size();
    }

    /**
     * Starts a sequence in an empty slot, and returns the positions of the prompt that the caller must write.
     *
     * @param sibling a slot with the same prompt, whose full pages of it are shared
     */
    IntStream seat(int slot, int length, OptionalInt sibling) {
        int[] pages = new int[layout.pages(maxLength)];
        IntStream.Builder unwritten = IntStream.builder();
        for (int i = layout.firstVisible(length); i < layout.pages(length); i++) {
            int end = (i + 1) * layout.pageTokens();
            pages[i] = sibling.isPresent() && end <= length ? page(sibling.getAsInt(), i) : NONE;
            if (pages[i] == NONE) {
                pages[i] = free.pop();
                IntStream.range(end - layout.pageTokens(), Math.min(end, length))
                        .forEach(unwritten);
            }
            users[pages[i]]++;
        }
        bySlot.put(slot, new Sequence(pages, length));
        return unwritten.build();
    }

    /** Lets slot {@code to[i]} share the pages of slot {@code from[i]}, if that has any, for all i at once. */
    void fork(int[] from, int[] to) {
        Map<Integer, Sequence> forks = new HashMap<>();
        for (int i = 0; i < from.length; i++) {
            Sequence source = bySlot.get(from[i]);
            if (source != null) {
                forks.put(to[i], new Sequence(source.pages().clone(), source.filled()));
                Arrays.stream(source.pages()).filter(page -> page != NONE).forEach(page -> users[page]++);
            }
        }
        Arrays.stream(to).forEach(this::release);
        bySlot.putAll(forks);
    }

    /** Returns whether there are enough free pages for {@link #claim}. */
    boolean canClaim(int slot, int length) {
        return lacking(sequence(slot), length).count() <= free.size();
    }

    /** Gives a slot pages of its own for its unwritten positions before {@code length}. */
    void claim(int slot, int length) {
        int[] pages = sequence(slot).pages();
        for (int i : lacking(sequence(slot), length).toArray()) {
            int own = free.pop();
            if (pages[i] != NONE) {
                sourceOfCopy.put(own, sourceOfCopy.getOrDefault(pages[i], pages[i]));
                drop(pages[i]);
            }
            pages[i] = own;
            users[own] = 1;
        }
    }

    /** Records that a slot has been written up to a length, and frees the pages that its next token cannot see. */
    void advance(int slot, int length) {
        Sequence before = sequence(slot);
        for (int i = layout.firstVisible(before.filled()); i < layout.firstVisible(length); i++) {
            drop(before.pages()[i]);
            before.pages()[i] = NONE;
        }
        bySlot.put(slot, new Sequence(before.pages(), length));
    }

    /** Frees a slot's pages, if it has any. */
    void release(int slot) {
        Sequence gone = bySlot.remove(slot);
        if (gone != null) {
            Arrays.stream(gone.pages()).forEach(this::drop);
        }
    }

    /** Returns {@code count} of a slot's pages from the index {@code first} on, padded. */
    int[] pages(int slot, int first, int count) {
        return Arrays.copyOfRange(sequence(slot).pages(), first, first + count);
    }

    /** Returns where a position of a slot is among the tokens of all pages. */
    int place(int slot, int position) {
        return page(slot, position / layout.pageTokens()) * layout.pageTokens() + position % layout.pageTokens();
    }

    /**
     * Returns the copies that must be made, all at once, before any page is written: [2, n], the sources and then the
     * targets.
     */
    int[] takeCopies() {
        int[] copies = Stream.concat(sourceOfCopy.values().stream(), sourceOfCopy.keySet().stream())
                .mapToInt(Integer::intValue)
                .toArray();
        sourceOfCopy.clear();
        return copies;
    }

    private IntStream lacking(Sequence sequence, int length) {
        return length <= sequence.filled()
                ? IntStream.empty()
                : IntStream.range(sequence.filled() / layout.pageTokens(), layout.pages(length))
                        .filter(i -> users[sequence.pages()[i]] != 1);
    }

    private void drop(int page) {
        if (page != NONE && --users[page] == 0) {
            sourceOfCopy.remove(page);
            free.push(page);
        }
    }

    private int page(int slot, int index) {
        return sequence(slot).pages()[index];
    }

    private Sequence sequence(int slot) {
        return Objects.requireNonNull(bySlot.get(slot));
    }
}
