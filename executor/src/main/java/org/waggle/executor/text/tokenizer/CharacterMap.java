package org.waggle.executor.text.tokenizer;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.IntBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Base64;
import java.util.BitSet;
import java.util.Deque;
import java.util.stream.Stream;
import org.waggle.common.failure.RunException;

/**
 * Validates SentencePiece's normalization table, since the native library aborts the process on a damaged one. The
 * table holds a byte count, a double-array trie of that size, and NUL-terminated replacements in UTF-8.
 */
final class CharacterMap {
    private static final int LABEL = 0x800000FF;
    private static final int HAS_LEAF = 1 << 8;
    private static final int WIDE_OFFSET = 1 << 9;
    private static final int LAST_BYTE = 0xFF;

    private final IntBuffer trie;
    private final ByteBuffer replacements;

    private CharacterMap(ByteBuffer table) {
        int trieBytes = table.remaining() < Integer.BYTES ? 0 : table.getInt();
        require(trieBytes > 0 && trieBytes % Integer.BYTES == 0 && trieBytes <= table.remaining());
        trie = table.asIntBuffer().limit(trieBytes / Integer.BYTES);
        replacements = table.position(Integer.BYTES + trieBytes).slice();
    }

    /**
     * Returns the length of a table's longest replacement, in characters.
     *
     * @throws RunException if it is malformed, or some text would lead outside it
     */
    static int longestReplacement(String base64) {
        try {
            byte[] bytes = Base64.getDecoder().decode(base64);
            // Java's decoder accepts stray trailing bits, which the library's does not.
            require(Base64.getEncoder().encodeToString(bytes).equals(base64));
            CharacterMap map = new CharacterMap(ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN));
            map.checkReachableNodes();
            String texts =
                    StandardCharsets.UTF_8.newDecoder().decode(map.replacements).toString();
            return Stream.of(texts.split("\0", -1))
                    .mapToInt(String::length)
                    .max()
                    .orElse(0);
        } catch (IllegalArgumentException | CharacterCodingException e) {
            throw damaged();
        }
    }

    private void checkReachableNodes() {
        BitSet visited = new BitSet();
        Deque<Integer> pending = new ArrayDeque<>();
        pending.push(children(0));
        while (!pending.isEmpty()) {
            int block = pending.pop();
            for (int label = 1; label <= LAST_BYTE; label++) {
                int node = block ^ label;
                if ((trie.get(node) & LABEL) == label && !visited.get(node)) {
                    visited.set(node);
                    pending.push(children(node));
                }
            }
        }
    }

    /**
     * Validates a trie node and returns the base index of its children. The entry at that index also locates the node's
     * own replacement, if any.
     */
    private int children(int node) {
        int unit = trie.get(node);
        int block = node ^ ((unit >>> 10) << ((unit & WIDE_OFFSET) == 0 ? 0 : 8));
        require((block | LAST_BYTE) < trie.limit());
        if ((unit & HAS_LEAF) != 0) {
            int start = trie.get(block) & Integer.MAX_VALUE;
            require(start < replacements.limit() && (replacements.get(start) & 0xC0) != 0x80);
        }
        return block;
    }

    private static void require(boolean isIntact) {
        if (!isIntact) {
            throw damaged();
        }
    }

    private static RunException damaged() {
        return RunException.input(
                "Invalid %s: the table of its Precompiled normalizer is damaged (download or save it again)",
                Tokenizer.RULES_FILE);
    }
}
