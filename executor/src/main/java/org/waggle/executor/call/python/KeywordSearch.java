package org.waggle.executor.call.python;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.waggle.common.storage.Json;

/**
 * Searches stored Python code for a keyword's name, which it has as a parameter or a string if it reads that keyword.
 *
 * @param entries the files of a {@link PythonCode}
 */
record KeywordSearch(JsonNode manifest, Map<String, byte[]> entries) {
    /**
     * Code that reads no such column has these words too, as the keys of messages or records and as a method of
     * strings.
     */
    private static final Set<String> COMMON = Set.of("content", "id", "role", "split");

    private static final Pattern SIGNATURE = Pattern.compile("(?s)\\bdef\\s++(\\w++)\\s*+(\\(.*?\\))\\s*+(?:->|:)");
    private static final Pattern PARAMETER = Pattern.compile("(?m)(?:[(,]|^)[\\s*]*+(\\w++)(?=\\s*+[,):=])");

    /** A function that a source file only imports cannot be searched, and so may read anything. */
    boolean mayRead(String function, String keyword) {
        String bytes = asBytes(keyword);
        boolean isImported = manifest.has("file")
                && !isInSource("\\b(def|class)\\s++%s\\b".formatted(Pattern.quote(asBytes(function))));
        // A pickle of an earlier release does not list its arguments.
        boolean knowsArguments = manifest.has("file") || fingerprints().anyMatch(one -> one.has("arguments"));
        if (COMMON.contains(keyword) && knowsArguments) {
            return isImported
                    || isListed("arguments", keyword)
                    || contents(".py").anyMatch(source -> isArgument(source, function, keyword));
        }
        return isImported
                || isInSource("[(,]\\s*+%1$s\\s*+[,):=]|(?m:^\\s*+%1$s\\s*+[,:])|[\"']%1$s[\"']"
                        .formatted(Pattern.quote(bytes)))
                // A pickle writes a short string after its length.
                || contents(".pkl").anyMatch(content -> content.contains((char) bytes.length() + bytes))
                || isListed("keywords", keyword);
    }

    private boolean isInSource(String regex) {
        return contents(".py").anyMatch(Pattern.compile(regex).asPredicate());
    }

    /** Whether a function that may get the row has this parameter, or looks up this key directly in a parameter. */
    private static boolean isArgument(String source, String function, String keyword) {
        String lookup = "\\b%s(\\[|\\.(get|pop)\\()\\s*+[\"']%s[\"']";
        return SIGNATURE
                .matcher(source)
                .results()
                .filter(def -> List.of(function, "reset", "__call__").contains(def.group(1))
                        || def.group(2).contains("**"))
                .flatMap(def -> PARAMETER.matcher(def.group(2)).results())
                .map(parameter -> parameter.group(1))
                .anyMatch(name -> name.equals(keyword)
                        || Pattern.compile(lookup.formatted(name, keyword))
                                .matcher(source)
                                .find());
    }

    private Stream<JsonNode> fingerprints() {
        return Json.elements(manifest.path("fingerprints"));
    }

    private boolean isListed(String list, String keyword) {
        return fingerprints()
                .flatMap(fingerprint -> Json.elements(fingerprint.path(list)))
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
