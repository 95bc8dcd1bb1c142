package org.waggle.executor.rollout.allocator;

import java.util.List;
import java.util.OptionalInt;
import java.util.stream.IntStream;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.GroupSummary;
import org.waggle.common.data.Shorthand;
import org.waggle.common.failure.Check;
import org.waggle.common.spi.Allocator;
import org.waggle.common.spi.StepContext;

/** The same number of completions for every problem, all in one round. */
@Doc("Samples the same number of completions for every prompt.")
public record Fixed(
        @Shorthand
        @Default("8")
        @Doc("Group size: completions per prompt (num_generations in TRL); >= 2 for group-relative advantages.")
        int groupSize)
        implements Allocator {
    public Fixed {
        Check.that(groupSize >= 1, "group-size", groupSize, "must be >= 1");
    }

    @Override
    public OptionalInt sizeOfEveryGroup() {
        return OptionalInt.of(groupSize);
    }

    @Override
    public List<Allotment> next(int problems, List<List<GroupSummary>> drawn, StepContext context) {
        if (!drawn.isEmpty()) {
            return List.of();
        }
        return IntStream.range(0, problems)
                .mapToObj(problem -> new Allotment(problem, groupSize))
                .toList();
    }
}
