package org.waggle.executor.task;

import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Shorthand;
import org.waggle.common.failure.Check;
import org.waggle.common.spi.Component;

/** Which problems of a dataset are measured on and never trained on. */
public sealed interface HeldOut extends Component {
    /** A share of the problems, chosen by a hash of the question. */
    @Doc("A share of the problems, chosen by a hash of the question, so that new data never moves an old problem.")
    record Share(
            @Shorthand @Doc("Share of the problems, in [0, 1).")
            double share) implements HeldOut {
        /** Checks the range. */
        public Share {
            Check.that(share >= 0 && share < 1, "share", share, "must be in [0, 1)");
        }
    }

    /** All problems of further files. */
    @Doc(
            "All problems of further files, with the same format and columns; training problems that are among them are dropped.")
    record Files(
            @Shorthand
            @Doc(
                    "A file, a folder or a pattern such as data/test-*.parquet; local or any Hadoop URI. Of a folder with a train split, its validation split, else its test split.")
            String path)
            implements HeldOut {
        /** Checks that a path is there. */
        public Files {
            Check.that(!path.isBlank(), "path", "''", "must name files");
        }
    }

    /** All problems of another table. */
    @Doc(
            "All problems of another table or query, with the same columns; training problems that are among them are dropped.")
    record Rows(
            @Default("''") @Doc("A table or view, as SQL names it, such as sales.test; '' if sql says it.")
            String name,

            @Default("''") @Doc("A query in Spark's SQL; '' if name says it.")
            String sql)
            implements HeldOut {
        /** Checks that one of them is there. */
        public Rows {
            Table.query(name, sql);
        }

        /** What gives the rows. */
        public String query() {
            return Table.query(name, sql);
        }
    }
}
