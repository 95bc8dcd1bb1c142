package org.waggle.testbeds.instruction;

import java.util.List;
import java.util.Set;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Problem;
import org.waggle.common.spi.CompletionVerifier;
import org.waggle.common.spi.Verifier.UnfinishedReasoning;

/**
 * Scores the fraction of a problem's constraints that a completion satisfies. Surrounding whitespace is ignored.
 *
 * <p>Paper: the dense reward of Light-IF (arXiv:2508.03178). It weights constraints from 0.05 to 0.2 without explaining
 * the choice. Here the weights are equal and sum to 1.
 */
@Doc(
        "Returns the fraction of satisfied constraints from the constraints column, such as starts-with a. A blank answer scores 0.")
public record InstructionFollowing(
        @Default("true") @Doc("Whether to give partial credit; false requires all constraints.")
        boolean partialCredit,

        @Default("zero") @Doc(UnfinishedReasoning.DOC) UnfinishedReasoning unfinishedReasoning)
        implements CompletionVerifier {

    @Override
    public Set<String> neededColumns(Set<String> columns) {
        return Set.of(Constraint.COLUMN);
    }

    @Override
    public double verify(Problem problem, Completion completion) {
        String reply = completion.text().strip();
        List<Constraint> constraints = Constraint.of(problem);
        if (reply.isEmpty()) {
            return 0;
        }
        long met = constraints.stream()
                .filter(constraint -> constraint.holds(reply))
                .count();
        return partialCredit || met == constraints.size() ? (double) met / constraints.size() : 0;
    }
}
