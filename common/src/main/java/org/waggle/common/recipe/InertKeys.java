package org.waggle.common.recipe;

import java.util.List;
import java.util.regex.Pattern;

/**
 * The keys on which no result depends: {@code engine.state-replicas} and {@code warnings}. Recipes that differ only in
 * them describe the same run. Recipes must be formatted as by {@code RecipeWriter} or {@link RawRecipe}.
 */
public final class InertKeys {
    private static final Pattern WARNINGS = Pattern.compile("(?m)^warnings:.*\\n(?:  .*\\n)*+");

    private InertKeys() {}

    /** Returns whether two recipes are equal apart from these keys. */
    public static boolean equalOtherwise(String first, String second) {
        return without(first).equals(without(second));
    }

    /** Removes these keys from a recipe. */
    public static String without(String recipe) {
        return without(recipe, List.of("engine." + StateReplicas.KEY));
    }

    /** Removes {@code warnings}, the one-line keys at paths of the form {@code section.key}, and emptied sections. */
    public static String without(String recipe, List<String> paths) {
        String rest = WARNINGS.matcher(recipe).replaceFirst("");
        for (String path : paths) {
            String[] steps = path.split("\\.", 2);
            rest = rest.replaceFirst("(?m)^(%s:\\n(?:  .*\\n)*?)  %s: .*\\n".formatted(steps[0], steps[1]), "$1")
                    .replaceFirst("(?m)^%s:(?: \\{})?\\n(?! )".formatted(steps[0]), "");
        }
        return rest;
    }
}
