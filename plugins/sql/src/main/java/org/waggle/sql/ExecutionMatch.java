package org.waggle.sql;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.waggle.common.data.Group;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Remark;
import org.waggle.common.data.Scores;
import org.waggle.common.failure.RunException;
import org.waggle.common.spi.Reward;
import org.waggle.common.spi.StepContext;
import org.waggle.common.spi.TableReader.ReferenceQueries;
import org.waggle.sql.database.Database;
import org.waggle.sql.database.QueryException;
import org.waggle.sql.database.QueryResult;
import org.waggle.sql.database.RowMatch;

/**
 * The reward {@code sql-result}, bound to its database. A query that fails or exceeds a limit scores 0, with the reason
 * as its remark. A reference that fails is a failed reward.
 */
record ExecutionMatch(Database database, double tolerance) implements Reward, ReferenceQueries {
    static final Set<String> COLUMNS = Set.of("answer");

    @Override
    public Scores score(Group group, StepContext context) {
        QueryResult expected;
        try {
            expected = database.query(reference(group.problem()));
        } catch (QueryException e) {
            throw invalid(group.problem(), e);
        }
        Map<String, String> known = new HashMap<>();
        List<String> differences = group.completions().stream()
                .map(completion -> FinalQuery.of(completion.text()))
                .map(sql -> known.computeIfAbsent(sql, query -> difference(expected, query)))
                .toList();
        return new Scores(
                differences.stream().mapToDouble(text -> text.isEmpty() ? 1 : 0).toArray(),
                new double[group.size()][0],
                differences.stream().map(text -> new Remark(text, "")).toList());
    }

    private String difference(QueryResult expected, String sql) {
        try {
            return new RowMatch(tolerance)
                    .difference(expected, database.query(sql).rows());
        } catch (QueryException e) {
            return e.getMessage();
        }
    }

    @Override
    public void validate(Problem problem) {
        try {
            database.validate(reference(problem));
        } catch (QueryException e) {
            throw invalid(problem, e);
        }
    }

    private static String reference(Problem problem) {
        return FinalQuery.ofReference(problem.answerFor("sql-result"));
    }

    private static RunException invalid(Problem problem, QueryException cause) {
        return RunException.input("Cannot run the reference query of problem %s: %s", problem.id(), cause.getMessage());
    }

    @Override
    public List<String> check(List<Problem> problems, Function<Request, List<List<Object>>> spark) {
        return new ReferenceReport(database, new RowMatch(tolerance), spark).lines(problems);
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
