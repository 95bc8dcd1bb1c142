package org.waggle.executor.score.reward;

import java.util.Set;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Problem;
import org.waggle.common.failure.RunException;
import org.waggle.common.message.Term;
import org.waggle.common.spi.CompletionReward;

/** Exposes a numeric dataset column as a reward channel, such as a problem's weight or a reference score. */
@Doc("Returns the value of a numeric dataset column, the same for all completions of a prompt.")
public record Column(@Doc("Column name.") String name) implements CompletionReward {
    @Override
    public Set<String> neededColumns(Set<String> columns) {
        return Set.of(name);
    }

    @Override
    public double score(Problem problem, Completion completion) {
        return value(problem);
    }

    @Override
    public void validate(Problem problem) {
        value(problem);
    }

    private double value(Problem problem) {
        String text = name.equals("answer") ? problem.answer() : problem.extra().getOrDefault(name, "");
        try {
            double value = Double.parseDouble(text);
            if (Double.isFinite(value)) {
                return value;
            }
        } catch (NumberFormatException e) {
            // Reported below, like a non-finite value.
        }
        throw RunException.input(
                "Invalid %s: '%s'%s (must be a finite number: the reward column reads it)",
                name, text, Term.OF_PROBLEM.of(problem.id()));
    }
}
