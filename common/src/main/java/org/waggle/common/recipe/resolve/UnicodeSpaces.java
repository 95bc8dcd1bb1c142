package org.waggle.common.recipe.resolve;

import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.waggle.common.failure.RunException;

/** Explains errors in a recipe that was copied from a web page, with spaces that YAML reads as text. */
final class UnicodeSpaces {
    private static final String SPACE = "[\\p{Zs}\\u200B\\u2060&&[^ ]]";

    /**
     * Matches a Unicode space where it affects YAML syntax: in indentation, next to punctuation or at the end of a
     * line, but not between words.
     */
    private static final Pattern IN_SYNTAX =
            Pattern.compile("(?:^ *+|[-:,{\\[] *+)(%1$s)|(%1$s) *+(?:$|[:,}\\]#])".formatted(SPACE));

    private static final String REMEDY = "which YAML does not read as a space (replace it)";

    private UnicodeSpaces() {}

    /**
     * Runs {@code reading}. If it fails, adds to the error the first Unicode space in {@code text} that affects YAML
     * syntax, if any.
     */
    static <T> T named(String text, Supplier<T> reading) {
        try {
            return reading.get();
        } catch (RunException e) {
            List<String> lines = text.lines().toList();
            for (int i = 0; i < lines.size(); i++) {
                Matcher found = IN_SYNTAX.matcher(lines.get(i));
                if (!lines.get(i).stripLeading().startsWith("#") && found.find()) {
                    int space = found.group(found.group(1) == null ? 2 : 1).charAt(0);
                    String name = Character.getName(space).toLowerCase(Locale.ROOT);
                    throw new RunException(
                            e.kind(),
                            "%s; line %d has a %s (U+%04X), %s".formatted(e.marked(), i + 1, name, space, REMEDY),
                            e);
                }
            }
            throw e;
        }
    }
}
