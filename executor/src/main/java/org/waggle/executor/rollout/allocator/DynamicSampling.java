package org.waggle.executor.rollout.allocator;

import java.util.List;
import java.util.OptionalInt;
import java.util.stream.IntStream;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.GroupSummary;
import org.waggle.common.failure.Check;
import org.waggle.common.spi.Allocator;
import org.waggle.common.spi.StepContext;

/**
 * Samples more of the step's problems until enough groups have nonzero reward variance. Paper: dynamic sampling in DAPO
 * (arXiv:2503.14476, section 3.2). The selector {@code drop-zero-variance} drops the other groups.
 *
 * <p>Each round estimates how many problems it needs from the fraction of such groups so far, so a step may slightly
 * exceed the target.
 */
@Doc("Samples more prompts until enough groups have nonzero reward variance (DAPO's dynamic sampling).")
public record DynamicSampling(
        @Default("32")
        @Doc("Target number of groups with nonzero reward variance per step. The phase's problems caps the prompts"
                + " sampled.")
        int groups,

        @Default("8") @Doc("Group size: completions per prompt, >= 2.")
        int groupSize)
        implements Allocator {
    public DynamicSampling {
        Check.that(groups >= 1, "groups", groups, "must be >= 1");
        Check.that(groupSize >= 2, "group-size", groupSize, "must be >= 2: a single reward has no variance");
    }

    @Override
    public OptionalInt sizeOfEveryGroup() {
        return OptionalInt.of(groupSize);
    }

    @Override
    public List<Allotment> next(int problems, List<List<GroupSummary>> drawn, StepContext context) {
        int before = drawn.stream().mapToInt(List::size).sum();
        long differing = drawn.stream()
                .flatMap(List::stream)
                .filter(group -> !group.hasEqualRewards())
                .count();
        long lacking = groups - differing;
        if (lacking <= 0) {
            return List.of();
        }
        // If no group has had any variance yet, estimate the rate as if one had.
        long likely = before == 0 ? lacking : (lacking * before + Math.max(1, differing) - 1) / Math.max(1, differing);
        int end = (int) Math.min(problems, before + likely);
        return IntStream.range(before, end)
                .mapToObj(problem -> new Allotment(problem, groupSize))
                .toList();
    }
}
