package org.waggle.research.reward;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Group;
import org.waggle.common.data.Origin;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Scores;
import org.waggle.common.data.StopReason;
import org.waggle.common.data.TokenTrace;
import org.waggle.common.failure.RunException;
import org.waggle.common.spi.Reward;
import org.waggle.common.spi.StepContext;

/**
 * Scores the problem's reference completion with another reward, and gives that score to all its completions. The
 * composer {@code par} uses it as a baseline.
 *
 * <p>Paper: PAR (arXiv:2502.18770), which samples references from the initial policy; here they come from the dataset.
 */
@Doc("Scores the dataset's reference completion with another reward, as a baseline for the par composer.")
public record OfReference(
        @Doc("Reward that scores the reference completion.") Reward reward,

        @Default("answer") @Doc("Column with the reference completion.")
        String column)
        implements Reward {
    private static final String ANSWER = "answer";

    @Override
    public Set<String> neededColumns(Set<String> columns) {
        Set<String> needed = new TreeSet<>(reward.neededColumns(columns));
        needed.add(column);
        return needed;
    }

    @Override
    public boolean hasTimeLimit() {
        return reward.hasTimeLimit();
    }

    @Override
    public boolean takesSourceColumns() {
        return reward.takesSourceColumns();
    }

    @Override
    public int concurrentGroups() {
        return reward.concurrentGroups();
    }

    @Override
    public Scores score(Group group, StepContext context) {
        Scores own = reward.score(group.with(List.of(reply(group.problem()))), context);
        double[] scores = new double[group.size()];
        Arrays.fill(scores, own.values()[0]);
        return own.applies(0) ? Scores.of(scores) : Scores.notApplicable(group.size());
    }

    private Completion reply(Problem problem) {
        String text = column.equals(ANSWER) ? problem.answer() : problem.extra().get(column);
        if (text == null || text.isBlank()) {
            throw RunException.input(
                    "Missing value: %s of problem %s (the reference completion)", column, problem.id());
        }
        return new Completion(
                0, new int[0], text, TokenTrace.untrained(0), StopReason.END_OF_SEQUENCE, Origin.PROMPT, Map.of());
    }
}
