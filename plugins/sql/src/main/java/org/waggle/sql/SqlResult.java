package org.waggle.sql;

import java.util.List;
import java.util.Set;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Group;
import org.waggle.common.data.Scores;
import org.waggle.common.failure.Check;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.Components;
import org.waggle.common.spi.Environment;
import org.waggle.common.spi.Reward;
import org.waggle.common.spi.StepContext;
import org.waggle.common.spi.TableReader;
import org.waggle.sql.database.SqlLimits;

/** The settings of {@link ExecutionMatch}. */
@Doc("Execution accuracy: 1 if the completion's SQL returns the same rows as the answer's, otherwise 0. Row order"
        + " counts only if the answer has ORDER BY. Without tables and url, it uses the database of the"
        + " environment sql.")
public record SqlResult(
        @Default("[]") @Doc(DatabaseKeys.TABLES) List<String> tables,
        @Default("''") @Doc(DatabaseKeys.URL) String url,

        @Default("1e-6")
        @Doc("Tolerance for floating-point values: relative, or absolute below 1. Integers and decimals match exactly.")
        double tolerance,

        @Default("{}") @Doc(DatabaseKeys.LIMITS) SqlLimits limits)
        implements Reward, TableReader {
    /** Validates the keys. */
    public SqlResult {
        tables = List.copyOf(tables);
        Check.that(tolerance >= 0 && tolerance < 1, "tolerance", tolerance, "must be in [0, 1)");
        Check.that(
                !tables.isEmpty() || !url.isEmpty() || limits.equals(SqlLimits.DEFAULT),
                "limits",
                "set without tables or url",
                "must be set in the environment, whose database is used");
        new DatabaseKeys(tables, url, limits).validate();
    }

    @Override
    public List<String> sparkTables() {
        return new DatabaseKeys(tables, url, limits).sparkTables();
    }

    @Override
    public long maxTableRows() {
        return limits.maxTableRows();
    }

    @Override
    public Reward bind(List<Snapshot> snapshots, Environment environment) {
        if (!tables.isEmpty() || !url.isEmpty()) {
            return new ExecutionMatch(new DatabaseKeys(tables, url, limits).database(snapshots), tolerance);
        }
        return Components.find(environment, SqlEpisodes.class).stream()
                .findFirst()
                .map(episodes -> new ExecutionMatch(episodes.database(), tolerance))
                .orElseThrow(() -> RunException.input(
                        "Missing value: tables of the reward sql-result (set its tables or url, or use the environment"
                                + " sql)"));
    }

    @Override
    public Set<String> neededColumns(Set<String> columns) {
        return ExecutionMatch.COLUMNS;
    }

    @Override
    public Scores score(Group group, StepContext context) {
        throw DatabaseKeys.unbound("the reward sql-result");
    }
}
