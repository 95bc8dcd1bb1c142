package org.waggle.research.advantage;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.waggle.common.data.ScoredGroup;
import org.waggle.common.data.Seed;
import org.waggle.common.spi.AdvantageEstimator;
import org.waggle.common.spi.StepContext;
import org.waggle.executor.Examples;
import org.waggle.executor.LocalBatch;
import org.waggle.executor.learn.advantage.GroupMean;
import org.waggle.executor.learn.advantage.GroupMean.Deviation;

class InformativeTokensTest {
    private static final GroupMean CENTRED = new GroupMean(Deviation.NONE, 1e-4);

    @Test
    void onlyTheMostInformativeTokensCount() {
        // Advantages -0.5 and 0.5, so values 0.5 and 0.05, 1, 0.4; sample 0 isn't trained on.
        ScoredGroup scored = Examples.withEntropies(1, 0.1f, 2, 0.8f);
        LocalBatch batch = new LocalBatch(List.of(scored), Map.of(scored.group().id(), Set.of(1)));
        InformativeTokens tokens = new InformativeTokens(0.3, 0.3, CENTRED);
        AdvantageEstimator fitted = tokens.fittedTo(batch, Examples.CONTEXT);

        assertThat(tokens.choosesTokens()).isFalse();
        assertThat(fitted.choosesTokens()).isTrue();
        assertThat(fitted.estimate(scored)).isDeepEqualTo(CENTRED.estimate(scored));
        // 0.7 of the way through 0.05, 0.4, 1 is 0.64.
        assertThat(fitted.counted(scored)).isDeepEqualTo(new boolean[][] {{false}, {false, true, false}});
    }

    @Test
    void theShareOfInformativeTokensGrows() {
        ScoredGroup scored = Examples.withEntropies(1, 0.1f, 2, 0.8f);
        LocalBatch batch = new LocalBatch(List.of(scored), Map.of(scored.group().id(), Set.of(1)));
        InformativeTokens tokens = new InformativeTokens(0.01, 1, CENTRED);

        assertThat(tokens.fittedTo(batch, new StepContext(1, 2, new Seed(1))).counted(scored)[1])
                .containsExactly(false, true, false);
        // Half of the way through 0.05, 0.4, 1 is 0.4.
        assertThat(tokens.fittedTo(batch, new StepContext(2, 2, new Seed(1))).counted(scored)[1])
                .containsExactly(false, true, true);
    }
}
