package org.waggle.executor.learn.advantage;

import java.util.List;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.ScoredGroup;
import org.waggle.common.data.StopReason;
import org.waggle.common.failure.Check;
import org.waggle.common.spi.AdvantageEstimator;
import org.waggle.common.spi.Batch;
import org.waggle.common.spi.StepContext;

/**
 * Masks every token of a completion that reached the length limit, as TRL's {@code mask_truncated_completions} does.
 * Its reward still enters its group's baseline, and it still counts in a mean over sequences. Paper: the overlong
 * filtering of DAPO (arXiv:2503.14476).
 */
@Doc("Wraps an estimator and excludes truncated completions from the loss. Their rewards still enter the baseline.")
public record MaskTruncated(
        @Default("group-mean") @Doc("Advantage estimator, without a critic.")
        AdvantageEstimator advantage) implements EstimatorWrapper {
    public MaskTruncated {
        Check.that(!advantage.usesCritic(), "advantage", "one with a critic", "must need none, such as group-mean");
    }

    @Override
    public boolean usesEntropy() {
        return advantage.usesEntropy();
    }

    @Override
    public AdvantageEstimator fittedTo(Batch batch, StepContext context) {
        return new MaskTruncated(advantage.fittedTo(batch, context));
    }

    @Override
    public float[][] estimate(ScoredGroup group) {
        return advantage.estimate(masked(group));
    }

    @Override
    public boolean choosesTokens() {
        return true;
    }

    @Override
    public boolean[][] counted(ScoredGroup group) {
        boolean[][] counted =
                advantage.choosesTokens() ? advantage.counted(group) : EstimatorWrapper.super.counted(group);
        for (int index = 0; index < counted.length; index++) {
            counted[index] = masked(group.group().completions().get(index))
                    .trace()
                    .counting(counted[index])
                    .trained();
        }
        return counted;
    }

    private static ScoredGroup masked(ScoredGroup group) {
        List<Completion> completions =
                group.group().completions().stream().map(MaskTruncated::masked).toList();
        return new ScoredGroup(group.group().with(completions), group.channels(), group.rewards());
    }

    private static Completion masked(Completion completion) {
        return completion.stop() == StopReason.LENGTH
                ? completion.with(completion.trace().counting(new boolean[completion.length()]))
                : completion;
    }
}
