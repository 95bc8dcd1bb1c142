package org.waggle.common.recipe.migration;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.OptionalInt;
import java.util.regex.Pattern;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.yaml.RecipeWriter;
import org.waggle.common.storage.Json;

/** The format number of a run, which its recipe and its submission state. Files without one have format 0. */
public final class StoredFormat {
    private static final Pattern LINE = Pattern.compile("(?m)^%s: (\\d{1,9})$".formatted(RecipeWriter.FORMAT_KEY));

    private StoredFormat() {}

    /**
     * Returns the text of a stored recipe.
     *
     * @param source name of the file, for messages
     * @throws RunException if a later release wrote it
     */
    public static String checked(String source, String yaml) {
        requireKnown(source, of(yaml).orElse(0));
        return yaml;
    }

    /**
     * Removes the format from a JSON object that {@link #stated(Record)} made, and returns it.
     *
     * @throws RunException if a later release wrote it
     */
    public static JsonNode checked(String source, JsonNode stored) {
        requireKnown(source, stored.path(RecipeWriter.FORMAT_KEY).asInt());
        return stored instanceof ObjectNode fields ? fields.without(RecipeWriter.FORMAT_KEY) : stored;
    }

    /** Makes a stored recipe state its format, by which a reader of users' recipes knows to drop its retired keys. */
    public static String stated(String yaml) {
        // At the end, so that messages give the lines of the file.
        return of(yaml).isPresent() ? yaml : yaml + "\n" + RecipeWriter.FORMAT_KEY + ": 0\n";
    }

    /** Returns a record as a JSON object that states today's format, for a file that exists before its run does. */
    public static JsonNode stated(Record fields) {
        return ((ObjectNode) Json.tree(fields)).put(RecipeWriter.FORMAT_KEY, RecipeWriter.FORMAT);
    }

    /** Returns whether a stored recipe has today's format. */
    public static boolean isCurrent(String yaml) {
        return of(yaml).orElse(0) == RecipeWriter.FORMAT;
    }

    private static OptionalInt of(String yaml) {
        return LINE.matcher(yaml)
                .results()
                .mapToInt(line -> Integer.parseInt(line.group(1)))
                .findFirst();
    }

    static void requireKnown(String source, int format) {
        if (format > RecipeWriter.FORMAT) {
            throw RunException.input(
                    "Cannot read %s: a later release of Waggle wrote it, in format %d, and this one reads up to %d"
                            + " (upgrade Waggle)",
                    source, format, RecipeWriter.FORMAT);
        }
    }
}
