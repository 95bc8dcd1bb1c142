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
import org.waggle.common.spi.NativeDependency;
import org.waggle.common.spi.Resource;
import org.waggle.common.spi.Reward;
import org.waggle.common.spi.StepContext;
import org.waggle.common.spi.TableReader;
import org.waggle.common.spi.Verifier;
import org.waggle.common.spi.Verifier.UnfinishedReasoning;
import org.waggle.common.storage.Storage;
import org.waggle.sql.database.SqlLimits;

/** The settings of {@link ExecutionMatch}. */
@Doc("Execution accuracy: 1 if the completion's SQL returns the same rows as the answer's, otherwise 0. Row order"
        + " counts only if the answer has ORDER BY, and not among tied rows. Without tables, databases and url, it uses the database of the"
        + " environment sql.")
public record SqlResult(
        @Default("[]") @Resource(value = Resource.Kind.TABLE, unless = "url") @Doc(DatabaseKeys.TABLES)
        List<String> tables,

        @Default("[]") @Resource(Resource.Kind.TABLE) @Doc(DatabaseKeys.DATABASES)
        List<String> databases,

        @Default("''") @Doc(DatabaseKeys.URL) String url,
        @Default("duckdb") @Doc(DatabaseKeys.ENGINE) Engine engine,

        @Default("1e-12")
        @Doc("Tolerance for floating-point values: relative, or absolute below 1. Integers and decimals match exactly.")
        double tolerance,

        @Default("false") @Doc("Whether the columns may come in any order, as in Spider's evaluator.")
        boolean anyColumnOrder,

        @Default("{}") @Doc(DatabaseKeys.LIMITS) SqlLimits limits,

        @Default("zero") @Doc(UnfinishedReasoning.DOC) UnfinishedReasoning unfinishedReasoning)
        implements Verifier, TableReader {
    public SqlResult {
        tables = List.copyOf(tables);
        databases = List.copyOf(databases);
        DatabaseKeys keys = new DatabaseKeys(tables, databases, url, engine, limits);
        Check.that(tolerance >= 0 && tolerance < 1, "tolerance", tolerance, "must be in [0, 1)");
        Check.that(
                !keys.areEmpty() || limits.equals(SqlLimits.DEFAULT),
                "limits",
                "set without tables, databases or url",
                "must be set in the environment, whose database is used");
        Check.that(
                !keys.areEmpty() || engine == Engine.DUCKDB,
                "engine",
                "set without tables",
                "must be set in the environment, whose database is used");
        keys.validate();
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
    public Reward bind(List<Snapshot> snapshots, Environment environment) {
        DatabaseKeys keys = keys();
        if (!keys.areEmpty()) {
            return new ExecutionMatch(keys.bind(snapshots), tolerance, anyColumnOrder, unfinishedReasoning);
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
