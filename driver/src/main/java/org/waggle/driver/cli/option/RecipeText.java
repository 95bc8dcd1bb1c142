package org.waggle.driver.cli.option;

import java.net.URI;
import java.nio.file.Path;
import java.util.Base64;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.migration.StoredFormat;
import org.waggle.common.storage.Storage;
import org.waggle.common.storage.TextFiles;

/**
 * A recipe passed to a command: a local file, a Hadoop path, or a Spark setting for a driver on a machine without the
 * file.
 *
 * @param name its name in messages
 * @param text YAML
 */
public record RecipeText(String name, String text) {
    /**
     * Matches a recipe that spark-submit has brought in a Spark setting, in base64, such as
     * {@code setting:spark.waggle.secret.recipe1;name=tiny.yaml}. An argument would show its secrets to every user.
     */
    private static final Pattern IN_SETTING = Pattern.compile("setting:([^;]+);name=(.*)");

    private static final Pattern URI = Pattern.compile("[a-z][a-z0-9+.-]+:.*");

    /**
     * Reads a recipe from a path or URI.
     *
     * @throws RunException if it can't be read
     */
    public static RecipeText of(String source, Storage storage) {
        Matcher setting = IN_SETTING.matcher(source);
        if (setting.matches()) {
            return ofSetting(setting.group(2), setting.group(1));
        }
        if (URI.matcher(source).matches()) {
            org.apache.hadoop.fs.Path path = storage.qualified(source);
            if (!storage.exists(path)) {
                throw RunException.input("Cannot read %s: there is no such file", source);
            }
            return of(source, storage.read(path)).at(path, storage);
        }
        return new RecipeText(source, TextFiles.read(Path.of(source)))
                .at(storage.qualified("file:" + Path.of(source).toAbsolutePath()), storage);
    }

    /** A run's own recipe may start another run, and its retired keys are then dropped. */
    private RecipeText at(org.apache.hadoop.fs.Path file, Storage storage) {
        RunFolder run = new RunFolder(file.getParent());
        return file.equals(run.recipe()) && storage.exists(run.placement())
                ? new RecipeText(name, StoredFormat.stated(text))
                : this;
    }

    /** Returns a run's resolved recipe. */
    public static RecipeText of(RunFolder run, Storage storage) {
        return new RecipeText(run.recipe().toString(), run.readRecipe(storage));
    }

    /** Decodes the content of a recipe's file, or throws a {@link RunException}. */
    public static RecipeText of(String source, byte[] bytes) {
        return new RecipeText(source, TextFiles.decode(source, bytes));
    }

    private static RecipeText ofSetting(String name, String key) {
        String base64 = System.getProperty(key);
        if (base64 == null) {
            throw RunException.input("Cannot read %s: the driver lacks the Spark setting %s", name, key);
        }
        return of(name, Base64.getDecoder().decode(base64));
    }
}
