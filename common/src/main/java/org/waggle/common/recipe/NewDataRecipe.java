package org.waggle.common.recipe;

import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.failure.Check;
import org.waggle.common.spi.Component;

/** Tells which data may still be written to, and so wait for a later run of a series. */
public sealed interface NewDataRecipe extends Component {
    /** Returns the column that says when a row arrived; empty if there is none. */
    default String name() {
        return "";
    }

    /** Returns whether the rows with that column's largest value wait. */
    default boolean leaveNewest() {
        return false;
    }

    /** Lets young files wait. */
    @Doc("Leaves files that were just modified. The rows of a table are complete once they are committed.")
    record Modified(
            @Default("5")
            @Doc("Minimum file age in minutes. Younger files may be incomplete and are left for the next run.")
            int settleMinutes)
            implements NewDataRecipe {
        public Modified {
            Check.that(settleMinutes >= 0, "settle-minutes", settleMinutes, "must be >= 0");
        }
    }

    /** Lets the newest partition folder wait. */
    @Doc("Leaves the newest partition, such as date=2026-01-31. The values of folders sort as strings.")
    record Partition(
            @Doc("Partition column, such as date.") String name,

            @Default("true") @Doc("Whether to leave the newest partition, which may be incomplete, for a later run.")
            boolean leaveNewest)
            implements NewDataRecipe {
        public Partition {
            Check.that(name.matches("[A-Za-z0-9_.-]+"), "name", name, "must be letters, digits, '_', '.', '-'");
        }
    }

    @Doc("Leaves the rows of a table that have the largest value in a column.")
    record Column(
            @Doc("The column, such as created_at.") String name,

            @Default("true")
            @Doc("Whether to leave the rows with the newest value, which may be incomplete, for a later run.")
            boolean leaveNewest)
            implements NewDataRecipe {
        public Column {
            Check.that(!name.isBlank(), "name", "''", "must name a column");
        }
    }
}
