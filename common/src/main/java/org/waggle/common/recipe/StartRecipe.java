package org.waggle.common.recipe;

/** Which run of a series the next one starts from. */
public enum StartRecipe {
    /** The most recently promoted run, or the recipe's model if there is none. */
    PROMOTED,
    /** The latest run, whether or not it was promoted. */
    NEWEST
}
