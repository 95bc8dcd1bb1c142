package org.waggle.driver.report.compare;

import java.util.List;
import org.waggle.common.data.Doc;
import org.waggle.common.failure.Check;

/**
 * One training configuration in a comparison.
 *
 * @param name its name in tables
 * @param recipe path of its recipe, relative to the folder of the arms file
 * @param set recipe overrides, each {@code path=value} as for {@code --set}
 */
@Doc("One training configuration in a comparison.")
public record Arm(
        @Doc("Name used in tables and folders.") String name,

        @Doc("Recipe path, relative to this file's folder.") String recipe,

        @Doc("Recipe overrides, each as path=value; [] for none.")
        List<String> set) {
    public Arm {
        Check.that(
                name.matches("[A-Za-z0-9][A-Za-z0-9+._-]*"),
                "name",
                name,
                "must be letters, digits, '+', '.', '_', '-'");
        set = List.copyOf(set);
    }
}
