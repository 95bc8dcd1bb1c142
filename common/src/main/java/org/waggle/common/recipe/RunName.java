package org.waggle.common.recipe;

import org.waggle.common.failure.Check;

/** The rule for a run's name, which also names its folder. */
final class RunName {
    private RunName() {}

    /** Accepts letters, their marks and digits of any script, and no name of a hidden file or an option. */
    static void require(String name) {
        Check.that(
                name.matches("[\\p{L}\\p{N}][\\p{L}\\p{M}\\p{N}._-]*"),
                "name",
                name,
                "must be letters, digits, '.', '_', '-'");
    }
}
