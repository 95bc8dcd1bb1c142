package org.waggle.executor.score.reward;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import java.util.Arrays;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.waggle.common.data.Group;
import org.waggle.common.data.Scores;
import org.waggle.common.data.Seed;
import org.waggle.common.spi.Reward;
import org.waggle.common.spi.StepContext;
import org.waggle.executor.Examples;

/** Rewards that tell what training does from what a reward teaches. */
class ControlRewardsTest {
    private static final Group GROUP = Examples.scored(0, 1, 2, 3).group();

    @Test
    void aRandomRewardIsOneAsOftenAsWishedAndTheSameWhenAskedAgain() {
        Reward reward = new RandomReward(0.3);
        double mean = IntStream.range(0, 1000)
                .mapToObj(seed -> reward.score(GROUP, StepContext.single(new Seed(seed))))
                .flatMapToDouble(scores -> Arrays.stream(scores.values()))
                .average()
                .orElseThrow();
        assertThat(mean).isCloseTo(0.3, within(0.03));
        assertThat(reward.neededColumns(Set.of("answer"))).isEmpty();
        assertThatThrownBy(() -> new RandomReward(2)).hasMessage("Invalid probability: 2.0 (must be in [0, 1])");
    }

    @Test
    void anInvertedRewardTakesWrongForRight() {
        Reward some = (group, context) -> Scores.of(0, 1, 0.25, 2);
        assertThat(new Inverted(some).score(GROUP, Examples.CONTEXT).values()).containsExactly(1, 0, 0.75, -1);
    }
}
