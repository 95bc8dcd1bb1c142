package org.waggle.flow.method;

import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.GroupSummary;
import org.waggle.common.data.Moments;
import org.waggle.common.data.ScoredGroup;
import org.waggle.common.spi.AdvantageEstimator;
import org.waggle.common.spi.Batch;
import org.waggle.common.spi.StepContext;

/**
 * DDPO's per-prompt normalization (arXiv:2305.13301): A = (r - mean) / std of the prompt's recent rewards, within ±5.
 */
@Doc("Standardizes rewards by those of the same prompt in this step and recent ones, within ±5 (DDPO).")
public record PerPrompt(
        @Default("8") @Doc(PromptHistory.DOC) int history) implements AdvantageEstimator {
    public PerPrompt {
        PromptHistory.check(history);
    }

    @Override
    public float[][] estimate(ScoredGroup group) {
        return new Fitted(new TreeMap<>()).estimate(group);
    }

    @Override
    public AdvantageEstimator fittedTo(Batch batch, StepContext context) {
        return new Fitted(PromptHistory.pooled(batch.groups(), context, history));
    }

    @Override
    public SortedMap<String, Double> stateAfter(List<GroupSummary> batch, StepContext context) {
        return PromptHistory.after(batch, context, history);
    }

    @Override
    public boolean usesEntropy() {
        return false;
    }

    private record Fitted(SortedMap<String, Moments> moments) implements AdvantageEstimator {
        @Override
        public float[][] estimate(ScoredGroup group) {
            Moments among = moments.getOrDefault(group.group().problem().id(), Moments.of(group.rewards()));
            return ZScores.perToken(group.group(), i -> ZScores.of(group.rewards()[i], among));
        }
    }
}
