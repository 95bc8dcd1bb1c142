package org.waggle.common.spi;

import java.io.Serializable;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.waggle.common.data.Problem;
import org.waggle.common.storage.SerializableStorage;

/**
 * An environment or a reward that reads Spark tables. The driver first copies the tables to Parquet, and replaces this
 * component with the result of {@link #bind}. A run keeps the copies, so it resumes on the same data.
 */
public interface TableReader extends Component {
    /** Returns the catalog names or paths of the tables to copy, which may include SQLite files. */
    List<String> sparkTables();

    /** Returns the paths of folders of SQLite files, which are copied unchanged. */
    List<String> sqliteFolders();

    /** Returns the maximum number of rows of one table; a larger one is refused. */
    long maxTableRows();

    /**
     * Returns the component that works on the table copies. It must implement the same extension point, but not
     * {@code TableReader}.
     *
     * @param tables the copies in the order of {@link #sparkTables}, followed by {@link #sqliteFolders}
     * @param environment the recipe's bound environment if this is a reward; otherwise {@link Environment.None}
     */
    Component bind(List<Snapshot> tables, Environment environment);

    /**
     * The copy of a table.
     *
     * @param id unique to this copy, for use as a cache key
     * @param name the parts of its name in SQL; a file's table is named after the file
     * @param files URIs of its files, at least one
     */
    record Snapshot(String id, List<String> name, List<String> files, SerializableStorage storage, Format format)
            implements Serializable {
        /** The file format of a snapshot. */
        public enum Format {
            /** The Parquet files of one table. */
            PARQUET,
            /** One SQLite file. */
            SQLITE,
            /** One folder, whose databases {@link org.waggle.common.storage.SqliteFiles} finds. */
            SQLITE_FOLDER
        }

        public Snapshot {
            name = List.copyOf(name);
            files = List.copyOf(files);
        }
    }

    /** An environment, returned by {@code bind}, whose prompt shows the table schemas of each problem's database. */
    interface OwnSchemas {
        /** Returns the problem whose database has the longest schema text; empty if all problems share one database. */
        Optional<Problem> withLongestSchemas(Stream<Problem> problems);
    }

    /**
     * A reward returned by {@code bind} whose ground truths are SQL queries. A new run and {@code waggle check} compare
     * their results with Spark's.
     */
    interface ReferenceQueries {
        /**
         * Runs the problems' queries, and reports on them.
         *
         * @param spark returns the first rows of a query on Spark, or throws a {@code RunException}
         */
        void report(List<Problem> problems, Function<Request, List<List<Object>>> spark, Consumer<String> lines);

        /**
         * Checks that the queries mean what they would on Spark, unless the recipe states their dialect.
         *
         * @param spark as for {@link #report}
         * @throws org.waggle.common.failure.RunException if one runs in both places and returns different rows
         */
        void requireAgreement(Stream<Problem> problems, Function<Request, List<List<Object>>> spark);

        /**
         * A query for Spark. Its values are returned as JDK types, with lists for arrays and structs.
         *
         * @param maxRows further rows are not returned
         */
        record Request(String sql, int maxRows) {}
    }
}
