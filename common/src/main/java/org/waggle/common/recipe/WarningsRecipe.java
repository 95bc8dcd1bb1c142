package org.waggle.common.recipe;

import java.io.Serializable;
import java.util.List;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.failure.Check;
import org.waggle.common.warning.WarningKind;

@Doc("Which warnings stop a run. Every warning is printed, and stored with the run.")
public record WarningsRecipe(
        @Default("false") @Doc("Make warnings errors, except for those in allow.")
        boolean strict,

        @Default("[]") @Doc("Names of warnings that do not stop the run.")
        List<String> allow)
        implements Serializable {

    /** Rejects unknown names, since a misspelled one would stop a later run. */
    public WarningsRecipe {
        allow = List.copyOf(allow);
        for (String name : allow) {
            Check.that(
                    WarningKind.isKnown(name),
                    "allow",
                    name,
                    "must be the name of a warning; docs/reference/warnings.md lists them");
        }
    }

    /** Returns whether a warning of this name stops the run. */
    public boolean forbids(String name) {
        boolean isRefusal =
                WarningKind.named(name).filter(WarningKind::isRefusal).isPresent();
        return (strict || isRefusal) && !allow.contains(name);
    }

    /** Returns the rule for a run that has finished a step. It keeps its data and settings, so nothing is refused. */
    public WarningsRecipe onceBegun() {
        return strict ? this : new WarningsRecipe(false, List.copyOf(WarningKind.names()));
    }
}
