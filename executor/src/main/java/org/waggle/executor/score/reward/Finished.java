package org.waggle.executor.score.reward;

import java.util.Set;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Problem;
import org.waggle.common.data.StopReason;
import org.waggle.common.spi.CompletionReward;

@Doc("Returns 0 if the completion was truncated at the length limit, else 1. Use it with the gated composer"
        + " to penalize truncation.")
public record Finished() implements CompletionReward {
    @Override
    public Set<String> neededColumns(Set<String> columns) {
        return Set.of();
    }

    @Override
    public double score(Problem problem, Completion completion) {
        return completion.stop() == StopReason.LENGTH ? 0 : 1;
    }
}
