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

    /** The total number of packed tokens, written T in tensor shapes. */
    private int size;

    /**
     * The range of packed tokens that holds one root (a sequence from position 0) or one branch (a continuation of a
     * root).
     */
    private record Row(int start, int length) {
        /**
         * Returns the packed index of this row's token at position {@code column}. Positions beyond the row's end give
         * its last token.
         */
        int token(int column) {
            return start + Math.min(column, length - 1);
        }
    }

    /**
     * A root or a branch of a finished plan: the packed tokens in {@code [start, end)}.
     *
     * @param root the index of the root that it continues; -1 for a root
     */
    public record Extent(int start, int end, int root) {}

    /**
     * Adds a root, which is a sequence that starts at position 0, and returns the packed index of its first token. All
     * roots must be added before any continuation (branch).
     */
    int root(int[] tokens, int length) {
        if (!branches.isEmpty() || length == 0) {
            throw new IllegalArgumentException("Invalid root: %d tokens after %d branches (must be >= 1 after none)"
                    .formatted(length, branches.size()));
        }
        roots.add(new Row(size, length));
        return add(tokens, length, 0);
    }

    /**
     * Adds tokens that continue the root sequence with the given index, as a completion continues its prompt. Returns
     * the packed index of the first added token.
     */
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

    /**
     * Returns five sizes: the number of tokens T, the number of root sequences R, their padded length P, the number of
     * branches (continuations of roots) C, and their padded length L.
     */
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

    /** Returns the index of the token that each token of a plan follows, or -1 for the first of a root, [T]. */
    static int[] previous(int[] plan, int[] sizes) {
        int tokens = sizes[0];
        int rootRows = 2 * tokens;
        int branchRows = rootRows + sizes[1] * sizes[2];
        int parents = plan.length - 2 * sizes[3];
        int[] previous = IntStream.range(0, tokens)
                .map(i -> plan[tokens + i] == 0 ? -1 : i - 1)
                .toArray();
        for (int branch = 0; branch < sizes[3]; branch++) {
            // The padding of a row repeats its last token.
            previous[plan[branchRows + branch * sizes[4]]] =
                    plan[rootRows + (plan[parents + branch] + 1) * sizes[2] - 1];
        }
        return previous;
    }

    /** Returns the roots of a plan, followed by its branches. */
    static List<Extent> extents(int[] plan, int[] sizes) {
        List<Extent> extents = new ArrayList<>();
        int cell = 2 * sizes[0];
        for (int row = 0; row < sizes[1] + sizes[3]; row++) {
            int branch = row - sizes[1];
            int cells = branch < 0 ? sizes[2] : sizes[4];
            int root = branch < 0 ? -1 : plan[plan.length - 2 * sizes[3] + branch];
            extents.add(new Extent(plan[cell], plan[cell + cells - 1] + 1, root));
            cell += cells;
        }
        return extents;
    }

    private static int longest(List<Row> rows) {
        return rows.stream().mapToInt(Row::length).max().orElse(0);
    }

    private static IntStream padded(List<Row> rows) {
        int length = longest(rows);
        return rows.stream().flatMapToInt(row -> IntStream.range(0, length).map(row::token));
    }
}
