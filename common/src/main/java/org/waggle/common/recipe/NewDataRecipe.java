package org.waggle.common.recipe;

import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.failure.Check;
import org.waggle.common.spi.Component;

/** Selects the data that is new since an earlier run of a series. */
public sealed interface NewDataRecipe extends Component {
    /** Selects files by modification time. */
    @Doc("Reads files that no earlier run has consumed. A modified or renamed file is read again in full.")
    record Modified(
            @Default("5")
            @Doc("Minimum file age in minutes. Younger files may be incomplete and are left for the next run.")
            int settleMinutes)
            implements NewDataRecipe {
        public Modified {
            Check.that(settleMinutes >= 0, "settle-minutes", settleMinutes, "must be >= 0");
        }
    }

    /** Selects files by partition folder. */
    @Doc("Reads partitions, such as date=2026-01-31, that no earlier run has consumed. Values sort as strings.")
    record Partition(
            @Doc("Partition column, such as date.") String name,

            @Default("true")
            @Doc("Whether to skip the newest partition, which may be incomplete, until a newer one exists.")
            boolean leaveNewest)
            implements NewDataRecipe {
        public Partition {
            Check.that(name.matches("[A-Za-z0-9_.-]+"), "name", name, "must be letters, digits, '_', '.', '-'");
        }
    }

    @Doc("Reads table rows whose watermark column exceeds the last value consumed. Rows where it is null are"
            + " never read.")
    record Column(
            @Doc("Watermark column, such as created_at.") String name,

            @Default("true")
            @Doc("Whether to skip rows with the newest value, which may be incomplete, until a newer value exists.")
            boolean leaveNewest)
            implements NewDataRecipe {
        public Column {
            Check.that(!name.isBlank(), "name", "''", "must name a column");
        }
    }
}
