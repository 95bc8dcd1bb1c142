package org.waggle.driver.cli.option;

import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.yaml.RecipeEncoding;
import org.waggle.common.storage.LocalFiles;
import org.waggle.common.storage.Storage;

/**
 * A recipe passed to a command: a local file, a Hadoop path, or an inline data URI for a driver on a machine without
 * the file.
 *
 * @param name its name in messages
 * @param text YAML
 */
public record RecipeText(String name, String text) {
    /** Matches a recipe passed inline as a data URI (RFC 2397), such as {@code data:;name=tiny.yaml;base64,…}. */
    private static final Pattern INLINE = Pattern.compile("data:[^;,]*;name=([^;,]*);base64,(.*)");

    private static final Pattern URI = Pattern.compile("[a-z][a-z0-9+.-]+:.*");

    /**
     * Reads a recipe from a path or URI.
     *
     * @throws RunException if it can't be read
     */
    public static RecipeText of(String source, Storage storage) {
        Matcher inline = INLINE.matcher(source);
        if (inline.matches()) {
            return new RecipeText(inline.group(1), decoded(inline.group(1), inline.group(2)));
        }
        if (URI.matcher(source).matches()) {
            org.apache.hadoop.fs.Path path = storage.qualified(source);
            if (!storage.exists(path)) {
                throw RunException.input("Cannot read %s: there is no such file", source);
            }
            return of(source, storage.read(path));
        }
        return new RecipeText(source, RecipeOptions.text(Path.of(source)));
    }

    /** Returns a run's resolved recipe. */
    public static RecipeText of(RunFolder run, Storage storage) {
        return new RecipeText(run.recipe().toString(), run.readRecipe(storage));
    }

    /** Decodes the content of a recipe's file, or throws a {@link RunException}. */
    public static RecipeText of(String source, byte[] bytes) {
        try {
            return new RecipeText(source, RecipeEncoding.decode(bytes));
        } catch (IOException e) {
            throw RunException.input("Cannot read %s: %s", source, LocalFiles.NO_TEXT);
        }
    }

    private static String decoded(String name, String base64) {
        try {
            return new String(Base64.getDecoder().decode(base64), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) {
            throw RunException.input("Cannot read %s: it is not base64 (%s)", name, String.valueOf(e.getMessage()));
        }
    }
}
