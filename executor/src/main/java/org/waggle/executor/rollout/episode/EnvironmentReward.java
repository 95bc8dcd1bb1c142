package org.waggle.executor.rollout.episode;

import java.util.Map;
import java.util.Set;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Group;
import org.waggle.common.data.Scores;
import org.waggle.common.episode.Trajectory;
import org.waggle.common.failure.RunException;
import org.waggle.common.spi.Reward;
import org.waggle.common.spi.StepContext;

/**
 * Scores an episode with the total reward that its environment gave. {@link Scores#steps} has each turn's reward, and
 * the environment's final reward is added to the last turn's.
 */
@Doc("The sum of the environment's turn rewards and final rewards.")
public record EnvironmentReward(
        @Default("''")
        @Doc("Selects one of the environment's named rewards, 0 where it is absent; empty sums them all.")
        String name)
        implements Reward {
    @Override
    public Scores score(Group group, StepContext context) {
        return Scores.ofSteps(group.completions().stream().map(this::byTurn));
    }

    private double[] byTurn(Completion completion) {
        Trajectory trajectory = Trajectory.of(completion)
                .orElseThrow(() -> RunException.input(
                        "Missing value: environment (the reward environment scores episodes; set the recipe's key"
                                + " environment)"));
        double[] rewards = trajectory.turns().stream()
                .mapToDouble(turn -> selected(turn.rewards()))
                .toArray();
        rewards[rewards.length - 1] += selected(trajectory.rewards());
        return rewards;
    }

    private double selected(Map<String, Double> rewards) {
        return name.isEmpty()
                ? rewards.values().stream().mapToDouble(Double::doubleValue).sum()
                : rewards.getOrDefault(name, 0.0);
    }

    @Override
    public Set<String> neededColumns(Set<String> columns) {
        return Set.of();
    }
}
