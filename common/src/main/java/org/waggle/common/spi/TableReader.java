package org.waggle.common.spi;

import java.io.Serializable;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.waggle.common.data.Problem;
import org.waggle.common.storage.SerializableStorage;

/**
 * An environment or a reward that reads Spark tables. Before it is used, the driver copies them to Parquet and replaces
 * it with the result of {@link #bind}. A run keeps the copies, so it resumes on the same data.
 */
public interface TableReader extends Component {
    /** Returns the catalog names or paths of the tables to copy. */
    List<String> sparkTables();

    /** Returns the maximum number of rows of one table; a larger one is refused. */
    long maxTableRows();

    /**
     * Returns the component that works on the copies: of the same extension point, but not a {@code TableReader}.
     *
     * @param tables in the order of {@link #sparkTables}, followed by {@link SqliteReader#sqliteFolders}
     * @param environment for a reward, the recipe's, already bound; otherwise {@link Environment.None}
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
            /** The parts of one table. */
            PARQUET,
            /** One SQLite file. */
            SQLITE,
            /** One folder, whose databases {@link org.waggle.common.storage.SqliteFiles} finds. */
            SQLITE_FOLDER
        }

        /** A snapshot in Parquet files. */
        public Snapshot(String id, List<String> name, List<String> files, SerializableStorage storage) {
            this(id, name, files, storage, Format.PARQUET);
        }

        /** Copies the lists. */
        public Snapshot {
            name = List.copyOf(name);
            files = List.copyOf(files);
        }
    }

    /** A bound environment whose opening shows each problem's own table schemas. */
    interface OwnSchemas {
        /** Returns the problem whose schemas are longest, if they can differ. */
        Optional<Problem> withLongestSchemas(Stream<Problem> problems);
    }

    /** A bound reward whose ground truths are queries, which {@code waggle check} compares with Spark. */
    interface ReferenceQueries {
        /**
         * Runs the problems' queries and returns the lines of a report.
         *
         * @param spark returns the first rows of a query on Spark, or throws a {@code RunException}
         */
        List<String> check(List<Problem> problems, Function<Request, List<List<Object>>> spark);

        /**
         * Runs as many of the problems' queries as the start of a run can wait for.
         *
         * @param required those on which a failed reward would stop the run; they are tried first
         */
        default Findings tried(List<Problem> required, List<Problem> all) {
            return new Findings(Optional.empty(), List.of());
        }

        /**
         * The result of checking the reference queries.
         *
         * @param failures describes the required ones that fail, if any
         * @param warnings a sentence for each kind of reference that spoils training
         */
        record Findings(Optional<String> failures, List<String> warnings) {}

        /**
         * A query for Spark. Its values are returned as JDK types, with lists for arrays and structs.
         *
         * @param maxRows further rows are not returned
         */
        record Request(String sql, int maxRows) {}
    }
}
