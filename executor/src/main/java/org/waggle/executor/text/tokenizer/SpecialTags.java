package org.waggle.executor.text.tokenizer;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * The special tokens that enclose a part of a completion, such as {@code <answer>} and {@code </answer>}, or
 * {@code [THINK]} and {@code [/THINK]}.
 *
 * @param tags their ids
 * @param special the ids of all special tokens
 */
record SpecialTags(Set<Integer> tags, Set<Integer> special) {
    /** Longer than {@code </s>}, which ends a sequence. */
    private static final Pattern CLOSING = Pattern.compile("</[^>]{2,}>|\\[/THINK]");

    static SpecialTags of(List<String> special, TokenIds ids, Set<Integer> ends) {
        SpecialTags found = new SpecialTags(new HashSet<>(), new HashSet<>());
        for (String token : special) {
            found.special.add(ids.id(token));
            if (CLOSING.matcher(token).matches() && !ends.contains(ids.id(token))) {
                found.tags.add(ids.id(token));
                found.tags.add(ids.id(token.replaceFirst("/", "")));
            }
        }
        found.tags.retainAll(found.special);
        return found;
    }

    boolean areIn(int[] tokens) {
        return IntStream.of(tokens).anyMatch(tags::contains);
    }

    /** Returns the tokens without images and other special tokens. */
    int[] kept(int[] tokens) {
        return IntStream.of(tokens)
                .filter(id -> id >= 0 && (tags.contains(id) || !special.contains(id)))
                .toArray();
    }
}
