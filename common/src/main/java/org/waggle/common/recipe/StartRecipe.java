package org.waggle.common.recipe;

/** Which run of a series the next one starts from. */
public enum StartRecipe {
    /** The most recently promoted run, or the recipe's model if there is none. */
    PROMOTED,
    /** The last one, whether it was promoted or not. */
    NEWEST
}
