package org.waggle.sql;

import java.util.List;
import java.util.Optional;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;
import org.waggle.common.failure.Check;
import org.waggle.common.spi.Environment;
import org.waggle.common.spi.Episode;
import org.waggle.common.spi.NativeDependency;
import org.waggle.common.spi.Resource;
import org.waggle.common.spi.TableReader;
import org.waggle.common.storage.Storage;
import org.waggle.sql.database.SqlLimits;

/** The settings of {@link SqlEpisodes}. */
@Doc("A database that the policy explores with the tool query. The system message lists the tables; a turn without a"
        + " call is the final answer.")
public record SqlEnvironment(
        @Default("[]") @Resource(value = Resource.Kind.TABLE, unless = "url") @Doc(DatabaseKeys.TABLES)
        List<String> tables,

        @Default("[]") @Resource(Resource.Kind.TABLE) @Doc(DatabaseKeys.DATABASES)
        List<String> databases,

        @Default("''") @Doc(DatabaseKeys.URL) String url,
        @Default("duckdb") @Doc(DatabaseKeys.ENGINE) Engine engine,

        @Default("Answer with one SQL query.") @Doc("Text that precedes the table schemas in the system message.")
        String instruction,

        @Default("10") @Doc("Number of result rows that the tool shows, >= 1.")
        int shownRows,

        @Default("{}") @Doc(DatabaseKeys.LIMITS) SqlLimits limits)
        implements Environment, TableReader {
    public SqlEnvironment {
        tables = List.copyOf(tables);
        databases = List.copyOf(databases);
        Check.that(
                !tables.isEmpty() || !databases.isEmpty(),
                "tables",
                tables,
                "must name at least one table, unless databases is set");
        Check.that(shownRows >= 1, "shown-rows", shownRows, "must be >= 1");
        new DatabaseKeys(tables, databases, url, engine, limits).validate();
    }

    private DatabaseKeys keys() {
        return new DatabaseKeys(tables, databases, url, engine, limits);
    }

    @Override
    public List<String> sparkTables() {
        return keys().sparkTables();
    }

    @Override
    public List<NativeDependency> nativeDependencies(Storage storage) {
        return keys().libraries(storage);
    }

    @Override
    public List<String> sqliteFolders() {
        return databases;
    }

    @Override
    public long maxTableRows() {
        return limits.maxTableRows();
    }

    @Override
    public Environment bind(List<Snapshot> snapshots, Environment none) {
        return SqlEpisodes.of(keys().bind(snapshots), instruction, shownRows);
    }

    @Override
    public Episode open(Problem problem, Seed group, int sample) {
        throw DatabaseKeys.unbound("the environment sql");
    }

    @Override
    public Optional<List<String>> rewardNames() {
        return Optional.of(List.of());
    }
}
