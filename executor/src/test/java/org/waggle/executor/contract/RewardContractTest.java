package org.waggle.executor.contract;

import java.util.stream.Stream;
import org.waggle.common.spi.Reward;
import org.waggle.executor.episode.EnvironmentReward;
import org.waggle.executor.inference.ModelJudge;
import org.waggle.executor.reward.ExactMatch;
import org.waggle.executor.reward.Numeric;
import org.waggle.executor.reward.external.HttpReward;
import org.waggle.executor.reward.external.PythonReward;
import org.waggle.executor.reward.external.TrlReward;
import org.waggle.executor.reward.math.MathAnswer;

class RewardContractTest extends RewardContract {
    /** Services, Python processes, models and episodes have tests of their own. */
    @Override
    protected Stream<Reward> rewards() {
        return ExampleComponents.of(Reward.class)
                .filter(reward -> !(reward instanceof HttpReward
                        || reward instanceof PythonReward
                        || reward instanceof TrlReward
                        || reward instanceof ModelJudge
                        || reward instanceof EnvironmentReward));
    }

    @Override
    protected Stream<Reward> comparing() {
        return rewards()
                .filter(reward ->
                        reward instanceof ExactMatch || reward instanceof MathAnswer || reward instanceof Numeric);
    }
}
