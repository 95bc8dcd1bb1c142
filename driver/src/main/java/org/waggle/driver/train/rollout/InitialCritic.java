package org.waggle.driver.train.rollout;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.waggle.common.data.Group;
import org.waggle.common.failure.RunException;
import org.waggle.common.spi.Reward;
import org.waggle.common.storage.Storage;
import org.waggle.driver.spark.HadoopSettings;
import org.waggle.driver.train.context.RunContext;
import org.waggle.driver.train.stage.RolloutStage;
import org.waggle.executor.learn.gradient.InitialValues;
import org.waggle.executor.model.policy.OpenPolicy;
import org.waggle.executor.score.reward.model.ModelReward;
import org.waggle.executor.score.reward.model.PrefixScores;

/**
 * Initializes a critic from a reward model, by adding the reward model's prefix scores to the value predictions for
 * sampled completions.
 *
 * @param scores the reward model of each node, [nodes]
 */
public record InitialCritic(List<PrefixScores> scores) implements RolloutStage.Notes {

    /**
     * Returns a phase's initial critic, if it has one.
     *
     * @throws RunException if the reward model cannot read the policy's tokens
     */
    static Optional<InitialCritic> of(RolloutPhase phase, RunContext context) {
        String channel = phase.advantage().initialCritic();
        if (channel.isEmpty()) {
            return Optional.empty();
        }
        Storage storage = HadoopSettings.storage(context.spark());
        return Optional.of(new InitialCritic(context.each(node -> {
            Reward reward = context.nodeRecipes().get(node).rewards().get(channel);
            PrefixScores scores = new PrefixScores((ModelReward) Objects.requireNonNull(reward, channel));
            scores.requireReads(context.specs().get(node), storage);
            return scores;
        })));
    }

    /** Returns an error message if a phase cannot take its initial critic from these rewards. */
    public static List<String> contradictions(RolloutPhase phase, Map<String, Reward> rewards) {
        String channel = phase.advantage().initialCritic();
        return channel.isEmpty() || rewards.get(channel) instanceof ModelReward
                ? List.of()
                : List.of(phase.invalid(
                        "advantage.initial-critic",
                        "%s (must name a reward of type model; the rewards are %s)",
                        channel,
                        rewards.keySet()));
    }

    @Override
    public List<Group> of(OpenPolicy policy, List<Group> groups) {
        PrefixScores own = scores.get(groups.get(0).id().node());
        return InitialValues.addedTo(groups, sequences -> own.of(policy.spec(), sequences));
    }
}
