package org.waggle.common.recipe.yaml;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.StringWriter;
import org.yaml.snakeyaml.reader.UnicodeReader;

/** Decodes recipe files as UTF-8, unless a byte-order mark selects another encoding (YAML 1.2, 5.2). */
public final class RecipeEncoding {
    private RecipeEncoding() {}

    /**
     * Returns the text without its byte-order mark.
     *
     * @throws java.nio.charset.CharacterCodingException if the bytes are invalid in that encoding
     */
    public static String decode(byte[] bytes) throws IOException {
        StringWriter text = new StringWriter();
        try (UnicodeReader reader = new UnicodeReader(new ByteArrayInputStream(bytes))) {
            reader.transferTo(text);
        }
        return text.toString();
    }
}
