package org.waggle.executor.engine;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The tokens of many sequences, concatenated without padding. First come the roots, which start at position 0, then the
 * branches, each of which continues a root, as a completion does a shared prompt. A token attends to the earlier tokens
 * of its own row and, in a branch, to the whole root.
 */
public final class PackedTokens {
    private final IntStream.Builder ids = IntStream.builder();
    private final IntStream.Builder positions = IntStream.builder();
    private final List<Row> roots = new ArrayList<>();
    private final List<Row> branches = new ArrayList<>();
    private final IntStream.Builder parents = IntStream.builder();
    private final IntStream.Builder parentLengths = IntStream.builder();
    private int size;

    /** The token range of one root or branch. */
    private record Row(int start, int length) {
        /** Returns the packed index of the token in a column, clamped to the last token. */
        int token(int column) {
            return start + Math.min(column, length - 1);
        }
    }

    /** Adds a root and returns the index of its first token. All roots must precede the branches. */
    int root(int[] tokens, int length) {
        if (!branches.isEmpty() || length == 0) {
            throw new IllegalArgumentException("Invalid root: %d tokens after %d branches (must be >= 1 after none)"
                    .formatted(length, branches.size()));
        }
        roots.add(new Row(size, length));
        return add(tokens, length, 0);
    }

    /** Adds a branch to the root with the given index, and returns the index of its first token. */
    int branch(int root, int[] tokens, int length) {
        if (length > 0) {
            branches.add(new Row(size, length));
            parents.add(root);
            parentLengths.add(roots.get(root).length());
        }
        return add(tokens, length, roots.get(root).length());
    }

    private int add(int[] tokens, int length, int position) {
        int start = size;
        for (int i = 0; i < length; i++) {
            ids.add(tokens[i]);
            positions.add(position + i);
        }
        size += length;
        return start;
    }

    /** Number of tokens T. */
    int size() {
        return size;
    }

    /** Returns [tokens T, roots R, their padded length P, branches C, their padded length L]. */
    public int[] sizes() {
        return new int[] {size, roots.size(), longest(roots), branches.size(), longest(branches)};
    }

    /**
     * Returns the script's {@code plan}, which concatenates: ids [T]; positions [T]; the packed index for each cell of
     * the padded rows [R, P] and [C, L]; each token's cell [T]; each branch's root [C]; and that root's length [C].
     */
    public int[] plan() {
        int[] padded = IntStream.concat(padded(roots), padded(branches)).toArray();
        int[] indices = new int[size];
        for (int index = padded.length - 1; index >= 0; index--) {
            indices[padded[index]] = index; // keep a token's first cell; the others are padding
        }
        return List.of(
                        ids.build(),
                        positions.build(),
                        IntStream.of(padded),
                        IntStream.of(indices),
                        parents.build(),
                        parentLengths.build())
                .stream()
                .flatMapToInt(part -> part)
                .toArray();
    }

    private static int longest(List<Row> rows) {
        return rows.stream().mapToInt(Row::length).max().orElse(0);
    }

    private static IntStream padded(List<Row> rows) {
        int length = longest(rows);
        return rows.stream().flatMapToInt(row -> IntStream.range(0, length).map(row::token));
    }
}
