package org.waggle.common.recipe;

/**
 * An error in a recipe or other file that is found only when it is used.
 *
 * @param path the key to change, such as {@code models.policy.alphabet}; the file may contain only a prefix of it
 * @param what user-facing error message
 */
public record DeferredRecipeError(String path, String what) {}
