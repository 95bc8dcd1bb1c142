package org.waggle.sql;

import java.io.Serializable;
import org.waggle.common.data.Problem;
import org.waggle.sql.database.Database;

/** Gives each problem its database. */
sealed interface Databases extends Serializable permits Databases.Shared, SqliteFolders {
    /**
     * Returns the database of a problem.
     *
     * @throws org.waggle.common.failure.RunException if the problem names none that exists
     */
    Database of(Problem problem);

    /** One database for all problems. */
    record Shared(Database database, Engine engine) implements Databases {
        @Override
        public Database of(Problem problem) {
            return database;
        }
    }
}
