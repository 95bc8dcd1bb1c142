package org.waggle.driver.report.track;

import java.util.SortedMap;
import java.util.regex.Pattern;
import org.waggle.common.failure.Secrets;
import org.waggle.common.recipe.yaml.RecipeKeys;

/** The parameters that trackers get: a recipe's keys, without its secrets and without the data that it spells out. */
final class TrackedParameters {
    /**
     * A query can hold rows and values anywhere: in literals, in aliases and in comments. A model's system message may
     * have been copied from the rows, by this run or by the one that trained the model.
     */
    private static final Pattern TEXT = Pattern.compile(".*\\.(sql|prompts\\.system)");

    /** As lists, these keys hold a task's rows or the values of a column. */
    private static final Pattern LISTED = Pattern.compile(".*\\.(prompts|labels|prefixes)");

    private TrackedParameters() {}

    /**
     * Returns the values by key, as {@link RecipeKeys} flattens them.
     *
     * @param source name of the file, for messages
     */
    static SortedMap<String, String> of(String source, String yamlText) {
        SortedMap<String, String> keys = RecipeKeys.of(source, yamlText);
        keys.replaceAll((key, value) -> isData(key, value) ? Secrets.MASK : value);
        return keys;
    }

    private static boolean isData(String key, String value) {
        return (TEXT.matcher(key).matches() && !value.isEmpty())
                || (LISTED.matcher(key).matches() && value.startsWith("["));
    }
}
