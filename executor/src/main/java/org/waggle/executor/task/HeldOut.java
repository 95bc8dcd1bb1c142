package org.waggle.executor.task;

import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Shorthand;
import org.waggle.common.failure.Check;
import org.waggle.common.spi.Component;
import org.waggle.common.spi.Resource;

/** Defines a dataset's held-out split, which is evaluated but never trained on. */
public sealed interface HeldOut extends Component {
    /** A fraction of the problems, chosen by prompt hash. */
    @Doc("Holds out a fraction of the examples by prompt hash, so adding data never moves an example between"
            + " splits.")
    record Share(
            @Shorthand @Doc("Fraction to hold out, in [0, 1).")
            double share) implements HeldOut {
        /** Checks the range. */
        public Share {
            Check.that(share >= 0 && share < 1, "share", share, "must be in [0, 1)");
        }
    }

    /** A held-out set in separate files. */
    @Doc("Reads the held-out set from separate files with the same format and columns. Overlapping training"
            + " examples are dropped.")
    record Files(
            @Shorthand
            @Resource(Resource.Kind.DATA)
            @Doc("File, folder or glob, as a local path or Hadoop URI. For a folder with a train split, uses its"
                    + " validation split, else its test split.")
            String path)
            implements HeldOut {
        /** Checks that the path is not blank. */
        public Files {
            Check.that(!path.isBlank(), "path", "''", "must name files");
        }
    }

    /** A held-out set in a separate table or query. */
    @Doc("Reads the held-out set from another table or query with the same columns. Overlapping training"
            + " examples are dropped.")
    record Rows(
            @Default("''") @Doc("Table or view name, such as sales.test; empty if sql is set.")
            String name,

            @Default("''") @Doc("Spark SQL query; empty if name is set.")
            String sql)
            implements HeldOut {
        /** Checks that exactly one of {@code name} and {@code sql} is set. */
        public Rows {
            Table.query(name, sql);
        }

        /** Returns the SQL query that selects the rows. */
        public String query() {
            return Table.query(name, sql);
        }
    }
}
