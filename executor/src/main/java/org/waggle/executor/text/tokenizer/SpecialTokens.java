package org.waggle.executor.text.tokenizer;

import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;

/** Finds a tokenizer's special tokens in text, in time that does not grow with their number. */
public final class SpecialTokens {
    private final Set<String> tokens = new HashSet<>();
    private final BitSet firstCharacters = new BitSet();
    private final Set<Integer> lengths = new TreeSet<>(Comparator.reverseOrder());
    private final OptionalInt bos;

    SpecialTokens(List<String> special, OptionalInt bos) {
        this.bos = bos;
        for (String token : special) {
            tokens.add(token);
            firstCharacters.set(token.charAt(0));
            lengths.add(token.length());
        }
    }

    /** Returns the first special token in a text. */
    public Optional<String> firstIn(String text) {
        for (int at = 0; at < text.length(); at++) {
            if (firstCharacters.get(text.charAt(at))) {
                for (int length : lengths) {
                    String candidate = text.substring(at, Math.min(text.length(), at + length));
                    if (tokens.contains(candidate)) {
                        return Optional.of(candidate);
                    }
                }
            }
        }
        return Optional.empty();
    }

    private boolean isBos(int token) {
        return bos.equals(OptionalInt.of(token));
    }

    /** Removes a duplicate leading BOS token, which the tokenizer adds to a text that already starts with BOS. */
    public int[] withOneBos(int[] ids) {
        return ids.length > 1 && ids[0] == ids[1] && isBos(ids[0]) ? Arrays.copyOfRange(ids, 1, ids.length) : ids;
    }
}
