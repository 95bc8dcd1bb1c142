package org.waggle.executor.engine.decoding;

import java.util.HashMap;
import java.util.Map;

/**
 * A prefix tree of token sequences. A node stands for a token together with all tokens before it, which determine its
 * activations. Its number is the row that holds them. Not thread-safe.
 */
final class TokenTree {
    /** The node of the empty sequence. */
    static final int ROOT = -1;

    /** Stands for a sequence that is not in the tree, and so for all its continuations. */
    static final int ABSENT = -2;

    private final Map<Edge, Integer> children = new HashMap<>();

    private record Edge(int parent, int token) {}

    /** Returns the node that continues another with a token, or {@link #ABSENT}. */
    int child(int parent, int token) {
        return children.getOrDefault(new Edge(parent, token), ABSENT);
    }

    /** Returns the node that continues another with several tokens, or {@link #ABSENT}. */
    int find(int parent, int[] tokens) {
        int node = parent;
        for (int token : tokens) {
            node = child(node, token);
        }
        return node;
    }

    /**
     * Continues a node with tokens, and returns the node of the last.
     *
     * @param firstRow the row of the first token, which the others follow; a token that is already there keeps its row
     */
    int add(int parent, int[] tokens, int firstRow) {
        int node = parent;
        for (int i = 0; i < tokens.length && node != ABSENT; i++) {
            node = children.merge(new Edge(node, tokens[i]), firstRow + i, (earlier, later) -> earlier);
        }
        return node;
    }
}
