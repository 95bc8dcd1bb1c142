package org.waggle.driver.train.rollout;

import java.util.List;
import org.waggle.common.data.SamplingSettings;
import org.waggle.driver.spark.state.Policies;
import org.waggle.driver.train.replay.RecordedStage;
import org.waggle.driver.train.stage.ScoreStage.Scored;
import org.waggle.executor.score.ScoreWorker;

/**
 * Replays recorded completions with their original rewards, without sampling or scoring.
 *
 * @param stage reads them from the table
 */
public record RecordedRollouts(RecordedStage stage) implements Rollouts {
    @Override
    public Scored draw(NodeDecisions decisions, List<ScoreWorker> judges, Policies policies) {
        stage.context().describe(decisions.step().stage("replay"));
        return stage.run(
                decisions.step().number(),
                decisions.step().firstProblem(),
                decisions.phase().problems());
    }

    @Override
    public boolean areFresh() {
        return false;
    }

    @Override
    public double temperature(SamplingSettings settings) {
        return stage.samples().temperature();
    }
}
