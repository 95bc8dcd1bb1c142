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
import org.waggle.common.spi.Resource;
import org.waggle.common.spi.Reward;
import org.waggle.common.spi.StepContext;
import org.waggle.common.spi.Verifier;
import org.waggle.common.spi.Verifier.UnfinishedReasoning;
import org.waggle.sql.database.SqlLimits;

/** The settings of {@link ExecutionMatch}. */
@Doc("Execution accuracy: 1 if the completion's SQL returns the same rows as the answer's, otherwise 0. Row order"
        + " counts only if the answer has ORDER BY, and not among tied rows. Without tables, databases and url, it uses the database of the"
        + " environment sql.")
public record SqlResult(
        @Resource(value = Resource.Kind.TABLE, unless = "url")
        List<String> tables,

        @Resource(Resource.Kind.TABLE) List<String> databases,
        String url,
        Engine engine,

        @Default("1e-12")
        @Doc("Tolerance for floating-point values: relative, or absolute below 1. Integers and decimals match exactly.")
        double tolerance,

        @Default("false") @Doc("Whether the columns may come in any order, as in Spider's evaluator.")
        boolean anyColumnOrder,

        SqlLimits limits,

        @Default("zero") @Doc(UnfinishedReasoning.DOC) UnfinishedReasoning unfinishedReasoning)
        implements Verifier, DatabaseKeys {
    public SqlResult {
        tables = List.copyOf(tables);
        databases = List.copyOf(databases);
        boolean hasOwnDatabase = !tables.isEmpty() || !databases.isEmpty() || !url.isEmpty();
        Check.that(tolerance >= 0 && tolerance < 1, "tolerance", tolerance, "must be in [0, 1)");
        Check.that(
                hasOwnDatabase || limits.equals(SqlLimits.DEFAULT),
                "limits",
                "set without tables, databases or url",
                "must be set in the environment, whose database is used");
        Check.that(
                hasOwnDatabase || engine != Engine.SQLITE,
                "engine",
                "set without tables",
                "must be set in the environment, whose database is used");
        DatabaseKeys.check(tables, databases, url, engine);
    }

    @Override
    public Reward bind(List<Snapshot> snapshots, Environment environment) {
        if (hasOwnDatabase()) {
            return new ExecutionMatch(databasesOver(snapshots), tolerance, anyColumnOrder, unfinishedReasoning);
        }
        return Components.find(environment, SqlEpisodes.class).stream()
                .findFirst()
                .map(episodes ->
                        new ExecutionMatch(episodes.databases(), tolerance, anyColumnOrder, unfinishedReasoning))
                .orElseThrow(() -> RunException.input(
                        "Missing value: tables of the reward sql-result (set its tables, databases or url, or use the environment"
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
