package org.waggle.common.storage;

import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.Charset;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.waggle.common.failure.RunException;

class TextFilesTest {
    private static final String TEXT = "Süß\r\n👍🏿 \uFFFD\n";

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE"})
    void aByteOrderMarkNamesTheEncoding(String charset) {
        assertThat(TextFiles.decode("a", ("\uFEFF" + TEXT).getBytes(Charset.forName(charset))))
                .isEqualTo(TEXT);
    }

    @ParameterizedTest
    @ValueSource(strings = {TEXT, "", "a", "a stray\0\nNUL"})
    void withoutAMarkItIsUtf8(String text) {
        assertThat(TextFiles.decode("a", text.getBytes(UTF_8))).isEqualTo(text);
    }

    @Test
    void undecodableBytesAreRefusedWithTheirLine() {
        byte[] windows = ("x\r\n".repeat(9000) + "5 €").getBytes(Charset.forName("windows-1252"));
        byte[] cut = Arrays.copyOf("a\né".getBytes(UTF_8), 3);

        assertThatThrownBy(() -> TextFiles.decode("a.yaml", windows))
                .isInstanceOf(RunException.class)
                .hasMessage("Cannot read a.yaml: line 9001 is not UTF-8 (save the file as UTF-8)");
        assertThatThrownBy(() -> TextFiles.decode("a.yaml", cut)).hasMessageContaining("line 2 is not UTF-8");
    }

    @Test
    void utf16WithoutItsMarkIsRefusedAlthoughItIsValidUtf8() {
        assertThatThrownBy(() -> TextFiles.decode("a.txt", "a dog".getBytes(UTF_16LE)))
                .hasMessage("Cannot read a.txt: it has NUL bytes, like binary data or UTF-16 without a byte-order mark"
                        + " (save it as UTF-8)");
    }
}
