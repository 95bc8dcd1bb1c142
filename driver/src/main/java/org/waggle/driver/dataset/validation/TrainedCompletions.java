package org.waggle.driver.dataset.validation;

import java.util.List;
import java.util.Map;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;
import org.waggle.executor.prompt.task.RowTask;
import org.waggle.executor.text.tokenizer.ReservedExtra;

/** Lists the completions of a row. */
public final class TrainedCompletions {
    private TrainedCompletions() {}

    /** A completion's text, and the problem that has its messages as the reply. */
    public record Side(Problem problem, String text) {}

    /** Returns both sides of a pair, or else what SFT trains on. */
    public static List<Side> of(RowTask settings, Problem problem) {
        Map<String, String> extra = problem.extra();
        return extra.containsKey(RowTask.CHOSEN) && extra.containsKey(RowTask.REJECTED)
                ? List.of(
                        new Side(ReservedExtra.side(problem, ReservedExtra.CHOSEN), extra.get(RowTask.CHOSEN)),
                        new Side(ReservedExtra.side(problem, ReservedExtra.REJECTED), extra.get(RowTask.REJECTED)))
                : List.of(new Side(problem, settings.demonstration(problem, new Seed(0))));
    }
}
