package org.waggle.executor.text.tokenizer;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import org.junit.jupiter.api.Test;
import org.waggle.common.data.Seed;
import org.waggle.common.failure.RunException;

/** SentencePiece's normalization table, as in the tokenizers of DeBERTa-v3 and XLM-RoBERTa. */
class CharacterMapTest {
    private static final int UNITS = 256;
    private static final int LEAF = 1;

    /** Byte offsets of the size, the root, the leaf, the node of 'a' and the replacement. */
    private static final int[] FIELDS = {0, 4, 4 + 4 * LEAF, 4 + 4 * 'a', 4 + 4 * UNITS};

    @Test
    void anIntactTableNormalizes() {
        try (Tokenizer tokenizer = tokenizer(table())) {
            assertThat(tokenizer.decode(tokenizer.encode("bab"))).isEqualTo("bébb");
        }
    }

    @Test
    void aDamagedTableIsRefusedOrHarmless() {
        int refused = 0;
        for (int trial = 0; trial < 300; trial++) {
            Seed seed = new Seed(1).at(trial);
            byte[] table = table();
            table[FIELDS[trial % FIELDS.length] + trial % 4] = (byte) (256 * seed.uniform());
            try (Tokenizer tokenizer = tokenizer(table)) {
                assertThat(tokenizer.encode("baéb")).isNotEmpty();
            } catch (RunException e) {
                assertThat(e).hasMessageMatching("(?s).*(normalizer is damaged|vocabulary lacks it).*");
                refused++;
            }
        }
        assertThat(refused).isBetween(100, 299);
    }

    /** Replaces "a" with "éb". */
    private static byte[] table() {
        return ByteBuffer.allocate(4 * UNITS + 8)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putInt(FIELDS[0], 4 * UNITS)
                .putInt(FIELDS[2], Integer.MIN_VALUE)
                .putInt(FIELDS[3], (('a' ^ LEAF) << 10) | (1 << 8) | 'a')
                .put(FIELDS[4], "éb".getBytes(StandardCharsets.UTF_8))
                .array();
    }

    private static Tokenizer tokenizer(byte[] table) {
        CharacterTokenizer files = new CharacterTokenizer("abé");
        ObjectNode rules = (ObjectNode) UntrustedJson.tree(files.rules(), Tokenizer.RULES_FILE);
        rules.putObject("normalizer")
                .put("type", "Precompiled")
                .put("precompiled_charsmap", Base64.getEncoder().encodeToString(table));
        return Tokenizer.of(rules.toString(), files.config(64));
    }
}
