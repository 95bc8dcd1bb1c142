package org.waggle.flow.method;

import java.util.List;
import org.waggle.common.data.Doc;
import org.waggle.common.data.GroupSummary;
import org.waggle.common.data.Pick;
import org.waggle.common.spi.Selector;
import org.waggle.common.spi.StepContext;
import org.waggle.executor.learn.objective.Logistic;

/** RPO's pairs (arXiv:2407.12164): pairs sample 0 with every other sample, labelled y ~ Bernoulli(σ(r₀ - r)). */
@Doc("Pairs sample 0 with each other completion, and draws which is preferred from their reward difference (RPO).")
public record ReferencePairs() implements Selector {
    @Override
    public List<Pick> select(List<GroupSummary> batch, StepContext context) {
        return batch.stream()
                .filter(group -> group.samples().stream().anyMatch(sample -> sample.sample() == 0))
                .flatMap(group -> group.samples().stream()
                        .filter(other -> other.sample() != 0)
                        .map(other -> {
                            double preferred = Logistic.sigmoid(group.sample(0).reward() - other.reward());
                            double draw = group.id()
                                    .under(context.seed())
                                    .at(other.sample())
                                    .uniform();
                            return new Pick(group.id(), new int[] {0, other.sample()}, 1, draw < preferred ? 1 : 0);
                        }))
                .toList();
    }

    @Override
    public boolean picksPairs() {
        return true;
    }
}
