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
import org.waggle.common.spi.Resource;
import org.waggle.sql.database.SqlLimits;

/** The settings of {@link SqlEpisodes}. */
@Doc("A database that the policy explores with the tool query. The system message lists the tables; a turn without a"
        + " call is the final answer.")
public record SqlEnvironment(
        @Resource(value = Resource.Kind.TABLE, unless = "url")
        List<String> tables,

        @Resource(Resource.Kind.TABLE) List<String> databases,
        String url,
        Engine engine,

        @Default("Answer with one SQL query.") @Doc("Text that precedes the table schemas in the system message.")
        String instruction,

        @Default("10") @Doc("Number of result rows that the tool shows, >= 1.")
        int shownRows,

        SqlLimits limits)
        implements Environment, DatabaseKeys {
    public SqlEnvironment {
        tables = List.copyOf(tables);
        databases = List.copyOf(databases);
        Check.that(
                !tables.isEmpty() || !databases.isEmpty(),
                "tables",
                tables,
                "must name at least one table, unless databases is set");
        Check.that(shownRows >= 1, "shown-rows", shownRows, "must be >= 1");
        DatabaseKeys.check(tables, databases, url, engine);
    }

    @Override
    public Environment bind(List<Snapshot> snapshots, Environment none) {
        return SqlEpisodes.of(databasesOver(snapshots), instruction, shownRows);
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
