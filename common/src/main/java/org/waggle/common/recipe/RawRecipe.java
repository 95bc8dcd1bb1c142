package org.waggle.common.recipe;

/**
 * The user's recipe before defaults are applied. A run stores it, so that the same recipe can resume the run even if it
 * would now resolve differently.
 *
 * @param name name of the run
 * @param isNamed whether the recipe sets the name explicitly
 * @param text YAML without comments, overrides included
 */
public record RawRecipe(String name, boolean isNamed, String text) {}
