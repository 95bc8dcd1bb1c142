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
 * Runs of tokens that texts are compared by. A token is a word or a number in small letters, or a sign; where a script
 * has no blanks between words, a character. So they don't depend on a model.
 *
 * @param n tokens of a run
 */
record NGrams(int n) implements Serializable {
    private static final String WITHOUT_BLANKS =
            "[\\p{IsHan}\\p{IsHiragana}\\p{IsKatakana}\\p{IsThai}\\p{IsLao}\\p{IsKhmer}\\p{IsMyanmar}]";
    private static final Pattern TOKEN = Pattern.compile(
            "%1$s|(?:(?!%1$s)[\\p{L}\\p{M}\\p{N}])+|\\S".formatted(WITHOUT_BLANKS), Pattern.UNICODE_CHARACTER_CLASS);

    /** The hash of each n-gram in the order of the text; none if it has fewer tokens. */
    List<Long> of(String text) {
        List<String> tokens = tokens(text);
        List<Long> grams = new ArrayList<>();
        for (int i = 0; i + n <= tokens.size(); i++) {
            grams.add(hash(tokens.subList(i, i + n)));
        }
        return grams;
    }

    /** The same of a question, which is a single n-gram if it has fewer tokens. */
    List<Long> ofQuestion(String text) {
        List<String> tokens = tokens(text);
        return tokens.isEmpty() || tokens.size() >= n ? of(text) : List.of(hash(tokens));
    }

    static List<String> tokens(String text) {
        String normal = Normalizer.normalize(text, Normalizer.Form.NFKC).toLowerCase(Locale.ROOT);
        return TOKEN.matcher(normal).results().map(match -> match.group()).toList();
    }

    /** 64 bits: that two n-grams share them is so rare, and covers so little, that it decides nothing. */
    private static long hash(List<String> tokens) {
        return ByteBuffer.wrap(Fingerprint.of(String.join(" ", tokens)).bits()).getLong();
    }
}
