package org.waggle.common.recipe.resolve;

import java.util.TreeMap;

/** The columns of a model's earlier training, by role, where detection would have chosen others. */
public final class KeptColumns extends TreeMap<String, String> {
    private static final long serialVersionUID = 1;
}
