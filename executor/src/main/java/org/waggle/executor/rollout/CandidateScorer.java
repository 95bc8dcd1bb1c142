package org.waggle.executor.rollout;

import java.io.Serializable;
import java.util.List;
import org.waggle.common.data.Group;
import org.waggle.common.data.ScoredGroup;
import org.waggle.common.spi.Sampler;
import org.waggle.common.spi.StepContext;

/** The rewards of a phase, for a sampler that {@link Sampler#usesRewards}. */
public interface CandidateScorer extends Serializable {
    /** Scores a group with the reward channels, and combines their scores into one reward per completion. */
    ScoredGroup score(Group group);

    /** Returns the reward channels that have nonzero weights; see {@link Sampler.Rollout#rewards}. */
    List<Sampler.WeightedReward> weightedRewards();

    /** Returns the training step. */
    StepContext step();
}
