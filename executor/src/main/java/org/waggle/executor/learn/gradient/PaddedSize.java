package org.waggle.executor.learn.gradient;

import java.util.Arrays;
import org.waggle.executor.engine.RowPadding;
import org.waggle.executor.engine.SequenceCost;

/**
 * Tracks the size of a growing micro-batch after {@code TokenBatch} pads its rows. Adjacent sequences with the same
 * prompt take one shared prompt row (a root) and one completion row each (a branch). Any other sequence takes a single
 * root row.
 */
final class PaddedSize {
    private Rows earlierRoots = new Rows(0, 0);
    private Rows roots = earlierRoots;
    private Rows branches = earlierRoots;
    private Rows branchesIfShared = earlierRoots;
    private int[] lastPrompt = {};
    private RowPadding padding = RowPadding.IGNORED;

    private record Rows(long count, long length) {
        Rows plus(int tokens) {
            return new Rows(count + 1, Math.max(length, tokens));
        }

        long tokens(RowPadding padding) {
            return count * (length + padding.stateTokens());
        }
    }

    void add(int[] prompt, SequenceCost cost) {
        if (cost.shared() > 0 && Arrays.equals(prompt, lastPrompt)) {
            roots = earlierRoots.plus(cost.shared());
            branchesIfShared = branchesIfShared.plus(cost.own());
            branches = branchesIfShared;
        } else {
            earlierRoots = roots;
            roots = earlierRoots.plus(cost.shared() + cost.own());
            branchesIfShared = branches.plus(cost.own());
        }
        lastPrompt = prompt;
        padding = cost.padding();
    }

    /** Returns the number of tokens that the padded rows count for against the micro-batch limit. */
    double tokens() {
        return padding.weight() * (roots.tokens(padding) + branches.tokens(padding));
    }
}
