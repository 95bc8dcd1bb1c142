package org.waggle.driver.dataset.decontamination;

import java.io.Serializable;
import java.nio.ByteBuffer;
import java.text.Normalizer;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.waggle.driver.dataset.format.Fingerprint;

/**
 * Splits texts into n-grams, independently of any model. A token is a lowercased word, a number or a symbol; in scripts
 * without spaces between words, it is one character.
 *
 * @param n tokens per n-gram
 */
record NGrams(int n) implements Serializable {
    private static final String WITHOUT_BLANKS =
            "[\\p{IsHan}\\p{IsHiragana}\\p{IsKatakana}\\p{IsThai}\\p{IsLao}\\p{IsKhmer}\\p{IsMyanmar}]";
    private static final Pattern TOKEN = Pattern.compile(
            "%1$s|(?:(?!%1$s)[\\p{L}\\p{M}\\p{N}])+|\\S".formatted(WITHOUT_BLANKS), Pattern.UNICODE_CHARACTER_CLASS);

    /** Returns the n-gram hashes in text order, or none if the text has fewer than n tokens. */
    List<Long> of(String text) {
        List<String> tokens = tokens(text);
        List<Long> grams = new ArrayList<>();
        for (int i = 0; i + n <= tokens.size(); i++) {
            grams.add(hash(tokens.subList(i, i + n)));
        }
        return grams;
    }

    /** Returns a question's n-gram hashes. A question of fewer than n tokens counts as one n-gram. */
    List<Long> ofQuestion(String text) {
        List<String> tokens = tokens(text);
        return tokens.isEmpty() || tokens.size() >= n ? of(text) : List.of(hash(tokens));
    }

    static List<String> tokens(String text) {
        String normal = Normalizer.normalize(text, Normalizer.Form.NFKC).toLowerCase(Locale.ROOT);
        return TOKEN.matcher(normal).results().map(match -> match.group()).toList();
    }

    /**
     * Returns an n-gram's 64-bit hash. Collisions are harmless: they are rare, and each falsely matches only a few
     * tokens.
     */
    private static long hash(List<String> tokens) {
        return ByteBuffer.wrap(Fingerprint.of(String.join(" ", tokens)).bits()).getLong();
    }
}
