package org.waggle.research.allocator;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.GroupSummary;
import org.waggle.common.data.SampleSummary;
import org.waggle.common.failure.Check;
import org.waggle.common.spi.Allocator;
import org.waggle.common.spi.StepContext;

/**
 * Samples more completions for a problem, round by round, until it has enough correct and incorrect ones. All of a
 * problem's completions form one group, so advantages are relative to all rounds.
 *
 * <p>Paper: Reinforce-Ada (arXiv:2510.04996). To train on n completions, its balanced variant requires n / 2 of each
 * kind; its positive-focused variant requires 1 correct and 0 incorrect ones. A completion without a reward counts as
 * neither.
 */
@Doc("Samples in rounds until each prompt has enough correct and incorrect completions (Reinforce-Ada).")
public record AdaptiveSampling(
        @Default("2") @Doc("Target number of correct completions per prompt, >= 0.")
        int right,

        @Default("2") @Doc("Target number of incorrect completions per prompt, >= 0.")
        int wrong,

        @Default("8") @Doc("Completions per prompt in each round.")
        int samples,

        @Default("4") @Doc("Maximum number of sampling rounds.")
        int rounds,

        @Default("0.7") @Doc("Reward above which a completion is correct.")
        double threshold)
        implements Allocator {
    public AdaptiveSampling {
        Check.that(right >= 0, "right", right, "must be >= 0");
        Check.that(wrong >= (right == 0 ? 1 : 0), "wrong", wrong, "must be >= 0, and >= 1 if right is 0");
        Check.that(samples >= 1, "samples", samples, "must be >= 1");
        Check.that(
                rounds >= 1 && (long) rounds * samples >= (long) right + wrong,
                "rounds",
                rounds,
                "must be >= 1 and allow the %d required completions".formatted((long) right + wrong));
        Check.that(Double.isFinite(threshold), "threshold", threshold, "must be finite");
    }

    @Override
    public List<Allotment> next(int problems, List<List<GroupSummary>> drawn, StepContext context) {
        if (drawn.size() >= rounds) {
            return List.of();
        }
        Map<Integer, List<SampleSummary>> seen = drawn.stream()
                .flatMap(List::stream)
                .collect(Collectors.groupingBy(
                        group -> group.id().ordinal(),
                        Collectors.flatMapping(group -> group.samples().stream(), Collectors.toList())));
        return IntStream.range(0, problems)
                .filter(problem -> needsMoreSamples(seen.getOrDefault(problem, List.of())))
                .mapToObj(problem -> new Allotment(problem, samples))
                .toList();
    }

    private boolean needsMoreSamples(List<SampleSummary> seen) {
        long found = seen.stream().filter(sample -> sample.reward() > threshold).count();
        return found < right || seen.size() - found < wrong;
    }
}
