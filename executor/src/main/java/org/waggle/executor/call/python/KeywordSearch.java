package org.waggle.executor.call.python;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.waggle.common.storage.Json;

/**
 * Searches stored Python code for a keyword's name, which it has as a parameter or a string if it reads that keyword.
 *
 * @param entries the files of a {@link PythonCode}
 */
record KeywordSearch(JsonNode manifest, Map<String, byte[]> entries) {
    /** A function that a source file only imports cannot be searched, and so may read anything. */
    boolean mayRead(String function, String keyword) {
        String bytes = asBytes(keyword);
        boolean isImported = manifest.has("file")
                && !isInSource("\\b(def|class)\\s++%s\\b".formatted(Pattern.quote(asBytes(function))));
        return isImported
                || isInSource("[(,]\\s*+%1$s\\s*+[,):=]|(?m:^\\s*+%1$s\\s*+[,:])|[\"']%1$s[\"']"
                        .formatted(Pattern.quote(bytes)))
                // A pickle writes a short string after its length.
                || contents(".pkl").anyMatch(content -> content.contains((char) bytes.length() + bytes))
                || isReadByLibrary(keyword);
    }

    private boolean isInSource(String regex) {
        return contents(".py").anyMatch(Pattern.compile(regex).asPredicate());
    }

    private boolean isReadByLibrary(String keyword) {
        return Json.elements(manifest.path("fingerprints"))
                .flatMap(fingerprint -> Json.elements(fingerprint.path("keywords")))
                .anyMatch(name -> name.asText().equals(keyword));
    }

    /** Returns files with one character for each byte, since a pickle is not text. */
    private Stream<String> contents(String ending) {
        return entries.entrySet().stream()
                .filter(entry -> entry.getKey().endsWith(ending))
                .map(entry -> new String(entry.getValue(), StandardCharsets.ISO_8859_1));
    }

    private static String asBytes(String text) {
        return new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
    }
}
