package org.waggle.flow.method;

import java.util.List;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Moments;
import org.waggle.common.data.ScoredGroup;
import org.waggle.common.spi.AdvantageEstimator;
import org.waggle.flow.sampler.Granular;

/**
 * G²RPO's advantage (arXiv:2510.01982): A = Σ over strides of (r - mean) / std, within ±5. Each stride's rewards are
 * standardized by themselves, among the samples that branched at the same step.
 */
@Doc("Diffusion: the sum of the standardized rewards of each step size, among samples that perturb the same step"
        + " (G²RPO).")
public record GranularAdvantage() implements AdvantageEstimator, DiffusionOnly {
    @Override
    public float[][] estimate(ScoredGroup group) {
        List<Completion> completions = group.group().completions();
        double[][] rewards = IntStream.range(0, completions.size())
                .mapToObj(i -> DoubleStream.concat(DoubleStream.of(group.rewards()[i]), coarse(completions.get(i)))
                        .toArray())
                .toArray(double[][]::new);
        return ZScores.perToken(group.group(), i -> {
            int[] siblings = IntStream.range(0, completions.size())
                    .filter(j -> completions.get(j).origin().branch()
                            == completions.get(i).origin().branch())
                    .toArray();
            return IntStream.range(0, rewards[i].length)
                    .mapToDouble(stride -> ZScores.of(
                            rewards[i][stride],
                            Moments.of(IntStream.of(siblings)
                                    .mapToDouble(j -> rewards[j][stride])
                                    .toArray())))
                    .sum();
        });
    }

    private static DoubleStream coarse(Completion completion) {
        return Stream.of(completion
                        .extra()
                        .getOrDefault(Granular.COARSE_REWARDS, "")
                        .split(",", -1))
                .filter(reward -> !reward.isEmpty())
                .mapToDouble(Double::parseDouble);
    }

    @Override
    public int smallestGroup() {
        return 2;
    }
}
