package org.waggle.executor.model.policy;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.AbstractMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.waggle.common.recipe.PromptRecipe;
import org.waggle.executor.prompt.Prompts;
import org.waggle.executor.text.tokenizer.CharacterTokenizer;
import org.waggle.executor.text.tokenizer.Tokenizer;

class TokenizerCacheTest {
    private static final CharacterTokenizer CHARACTERS = new CharacterTokenizer("be");

    @Test
    void theSameModelIsOpenedOnce() {
        assertThat(prompts(-1).tokenizer()).isSameAs(prompts(-1).tokenizer());
    }

    @Test
    void theLeastUsedFallOutAndStillServeWhoeverHoldsThem() {
        Prompts first = prompts(0);
        Prompts used = prompts(1);
        for (int model = 2; model < 3 * TokenizerCache.MAX_SIZE; model++) {
            prompts(model);
            assertThat(prompts(1).tokenizer()).isSameAs(used.tokenizer());
        }
        assertThat(TokenizerCache.kept()).isEqualTo(TokenizerCache.MAX_SIZE);
        assertThat(prompts(0).tokenizer()).isNotSameAs(first.tokenizer());
        assertThat(first.tokenizer().encode("bee")).hasSize(3);
    }

    @Test
    void anotherCopyOfAModelsFilesIsComparedOnlyOnce() {
        Prompts first = prompts(-2);
        AtomicInteger comparisons = new AtomicInteger();
        Map<String, String> copy = new AbstractMap<>() {
            @Override
            public Set<Entry<String, String>> entrySet() {
                return files(-2).entrySet();
            }

            @Override
            public boolean equals(Object other) {
                comparisons.incrementAndGet();
                return super.equals(other);
            }

            @Override
            public int hashCode() {
                return files(-2).hashCode();
            }
        };

        for (int row = 0; row < 10; row++) {
            assertThat(TokenizerCache.prompts(copy, new PromptRecipe.Plain()).tokenizer())
                    .isSameAs(first.tokenizer());
        }

        assertThat(comparisons).hasValue(1);
    }

    private static Prompts prompts(int model) {
        return TokenizerCache.prompts(files(model), new PromptRecipe.Plain());
    }

    private static Map<String, String> files(int model) {
        return Map.of(
                Tokenizer.RULES_FILE, CHARACTERS.rules(),
                Tokenizer.CONFIG_FILE, CHARACTERS.config(64),
                Tokenizer.GENERATION_FILE, "{\"model\": " + model + "}");
    }
}
