package org.waggle.common.recipe;

import org.waggle.common.data.Records;

/**
 * The keys on which no result depends: {@code engine.state-replicas} and {@code warnings}. Recipes that differ only in
 * them describe the same run.
 */
public final class InertKeys {
    private InertKeys() {}

    /** Returns whether two recipes are equal apart from these keys. */
    public static boolean equalOtherwise(Recipe first, Recipe second) {
        EngineRecipe engine =
                Records.with(first.engine(), StateReplicas.KEY, second.engine().stateReplicas());
        return Records.with(Records.with(first, "engine", engine), "warnings", second.warnings())
                .equals(second);
    }
}
