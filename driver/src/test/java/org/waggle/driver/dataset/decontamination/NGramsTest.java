package org.waggle.driver.dataset.decontamination;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;
import org.waggle.driver.dataset.format.Fingerprint;

class NGramsTest {
    @Test
    void tokensAreWordsAndSignsInSmallLetters() {
        assertThat(NGrams.tokens("What's  47+3.5\u00a0=\tGRÖSSE?"))
                .containsExactly("what", "'", "s", "47", "+", "3", ".", "5", "=", "grösse", "?");
        assertThat(NGrams.tokens("Cafe\u0301 हिन्दी ①")).containsExactly("café", "हिन्दी", "1");
    }

    @Test
    void whereWordsHaveNoBlanksBetweenThemACharacterIsAToken() {
        assertThat(NGrams.tokens("小明有5个苹果abc")).containsExactly("小", "明", "有", "5", "个", "苹", "果", "abc");
    }

    @Test
    void aTextHasAnNGramForEachPlaceAndAShortQuestionOneInAll() {
        NGrams grams = new NGrams(3);

        assertThat(grams.of("a b c d")).containsExactly(hash("a b c"), hash("b c d"));
        assertThat(grams.of("a b")).isEmpty();
        assertThat(grams.ofQuestion("a b")).containsExactly(hash("a b"));
        assertThat(grams.ofQuestion("a b c")).containsExactly(hash("a b c"));
        assertThat(grams.ofQuestion(" ")).isEmpty();
    }

    private static long hash(String text) {
        return ByteBuffer.wrap(Fingerprint.of(text).bits()).getLong();
    }
}
