package org.waggle.sql;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Group;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Reasoning;
import org.waggle.common.data.Remark;
import org.waggle.common.data.Scores;
import org.waggle.common.episode.Trajectory;
import org.waggle.common.failure.RunException;
import org.waggle.common.message.Term;
import org.waggle.common.spi.StepContext;
import org.waggle.common.spi.TableReader.ReferenceQueries;
import org.waggle.common.spi.Verifier;
import org.waggle.common.spi.Verifier.UnfinishedReasoning;
import org.waggle.sql.database.Database;
import org.waggle.sql.database.DuckDb;
import org.waggle.sql.database.QueryException;
import org.waggle.sql.database.RowMatch;

/**
 * The reward {@code sql-result}, bound to its databases. A generated query that fails or exceeds a limit scores 0, with
 * the reason as its remark. If the ground-truth query fails, that counts as a failure of the reward.
 */
record ExecutionMatch(
        Databases databases, double tolerance, boolean anyColumnOrder, UnfinishedReasoning unfinishedReasoning)
        implements Verifier, ReferenceQueries {
    static final Set<String> COLUMNS = Set.of("answer");

    @Override
    public Scores score(Group group, StepContext context) {
        Database database = databases.of(group.problem());
        Reference expected;
        try {
            expected = new Reference(database, reference(group.problem()));
        } catch (QueryException e) {
            throw invalid(group.problem(), database, e);
        }
        Map<String, String> known = new HashMap<>();
        List<String> differences = group.completions().stream()
                .map(completion -> withholdsCredit(completion)
                        ? "the completion ends inside its reasoning"
                        : known.computeIfAbsent(
                                FinalQuery.of(finalText(completion)), query -> difference(expected, database, query)))
                .toList();
        return new Scores(
                differences.stream().mapToDouble(text -> text.isEmpty() ? 1 : 0).toArray(),
                new double[group.size()][0],
                differences.stream().map(text -> new Remark(text, "")).toList());
    }

    /**
     * Returns the text to extract the final query from. An exploratory query does not count as an answer, even if the
     * episode is cut off after it.
     */
    private static String finalText(Completion completion) {
        return Trajectory.of(completion)
                .flatMap(Trajectory::lastTurn)
                .filter(turn -> !turn.action().calls().isEmpty() || SqlEpisodes.exploredInTags(turn))
                .map(turn -> turn.action().calls().isEmpty()
                        ? ""
                        : Reasoning.reply("", turn.action().text()))
                .orElse(completion.reply().text());
    }

    private String difference(Reference expected, Database database, String sql) {
        try {
            List<List<Object>> rows = database.query(sql).rows();
            RowMatch match = new RowMatch(tolerance);
            String difference = expected.difference(rows, match);
            if (difference.isEmpty() || !expected.allowsInAnotherColumnOrder(rows, match)) {
                return difference;
            }
            return anyColumnOrder ? "" : "the same columns in another order (any-column-order: true accepts them)";
        } catch (QueryException e) {
            return e.getMessage();
        }
    }

    @Override
    public void validate(Problem problem) {
        Database database = databases.of(problem);
        try {
            database.validate(reference(problem));
        } catch (QueryException e) {
            throw invalid(problem, database, e);
        }
    }

    @Override
    public boolean inspectsRows() {
        return true;
    }

    @Override
    public Optional<String> reasonToDrop(Problem problem) {
        Database database = databases.of(problem);
        String sql = reference(problem);
        try {
            return database.query(sql).isEmpty()
                    ? Optional.of("its reference query returns nothing, as any wrong query may")
                    : Optional.empty();
        } catch (QueryException e) {
            return Optional.of("its reference query fails: " + ReferenceFailure.reason(database, sql, e));
        }
    }

    private static String reference(Problem problem) {
        return FinalQuery.ofReference(problem.answerFor("sql-result"));
    }

    private static RunException invalid(Problem problem, Database database, QueryException cause) {
        return RunException.input(
                "Cannot run the reference query%s: %s",
                Term.OF_PROBLEM.of(problem.id()), ReferenceFailure.reason(database, reference(problem), cause));
    }

    @Override
    public void report(List<Problem> problems, Function<Request, List<List<Object>>> spark, Consumer<String> lines) {
        new ReferenceReport(databases).report(problems, tolerance, spark, lines);
    }

    @Override
    public void requireAgreement(Stream<Problem> problems, Function<Request, List<List<Object>>> spark) {
        if (databases instanceof Databases.Shared shared
                && shared.engine() == Engine.AUTO
                && shared.database() instanceof DuckDb duckDb) {
            ReferenceReport.requireAgreement(duckDb, problems, tolerance, spark);
        }
    }

    @Override
    public Set<String> neededColumns(Set<String> columns) {
        return COLUMNS;
    }

    @Override
    public boolean hasTimeLimit() {
        return false;
    }

    @Override
    public boolean judgesAlone() {
        return true;
    }
}
