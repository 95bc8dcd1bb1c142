package org.waggle.executor.learn.gradient;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Group;
import org.waggle.common.data.ScoredGroup;
import org.waggle.executor.Examples;
import org.waggle.executor.learn.advantage.GeneralizedAdvantage;

class InitialValuesTest {
    @Test
    void advantagesUseTheWholeCriticAndTheHeadLearnsTheRest() {
        Completion drawn = Examples.completion(1, "2");
        ScoredGroup scored = Examples.scored(1);
        Group ofHead = scored.group().with(List.of(drawn.with(drawn.trace().with(new float[] {0.25f, 0, 0}))));

        Group whole = InitialValues.addedTo(List.of(ofHead), sequences -> new float[][] {{0.25f, 2, 9}})
                .get(0);

        ScoredGroup group = new ScoredGroup(whole, scored.channels(), scored.rewards());
        GeneralizedAdvantage gae = new GeneralizedAdvantage(1, 1, false, 0, "", false);
        assertThat(gae.estimate(group)[0]).containsExactly(1 - 0.5f, 1 - 2);
        assertThat(CriticValues.ofHead(group)[0]).containsExactly(0.25f, 0);
        assertThat(InitialValues.subtractedFrom(
                        gae.returns(group)[0], whole.completions().get(0)))
                .containsExactly(1 - 0.25f, 1 - 2);
    }
}
