package org.waggle.common.recipe;

import java.util.regex.Pattern;

/**
 * The keys on which no result depends: {@code engine.state-replicas} and {@code warnings}. Recipes that differ only in
 * them describe the same run. Recipes must be formatted as by {@code RecipeWriter} or {@link RawRecipe}.
 */
public final class InertKeys {
    private static final Pattern REPLICAS =
            Pattern.compile("(?m)^(engine:\\n(?:  .*\\n)*?)  " + StateReplicas.KEY + ": .*\\n");
    private static final Pattern EMPTY_ENGINE = Pattern.compile("(?m)^engine:(?: \\{})?\\n(?! )");
    private static final Pattern WARNINGS = Pattern.compile("(?m)^warnings:.*\\n(?:  .*\\n)*+");

    private InertKeys() {}

    /** Returns whether two recipes are equal apart from these keys. */
    public static boolean equalOtherwise(String first, String second) {
        return without(first).equals(without(second));
    }

    /** Removes these keys from a recipe. */
    public static String without(String recipe) {
        String rest =
                REPLICAS.matcher(WARNINGS.matcher(recipe).replaceFirst("")).replaceFirst("$1");
        return EMPTY_ENGINE.matcher(rest).replaceFirst("");
    }
}
