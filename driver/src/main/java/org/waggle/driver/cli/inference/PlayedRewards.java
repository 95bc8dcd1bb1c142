package org.waggle.driver.cli.inference;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Group;
import org.waggle.common.data.GroupId;
import org.waggle.common.data.Origin;
import org.waggle.common.data.Problem;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.data.Scores;
import org.waggle.common.data.StopReason;
import org.waggle.common.data.TokenTrace;
import org.waggle.common.episode.Trajectory;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.Components;
import org.waggle.common.recipe.FailedReward;
import org.waggle.common.spi.Reward;
import org.waggle.common.spi.StepContext;
import org.waggle.common.storage.Json;
import org.waggle.executor.rollout.episode.EnvironmentReward;
import org.waggle.executor.rollout.inference.ComponentModels;
import org.waggle.executor.score.ChannelWorker;
import org.waggle.executor.score.ScoreWorker;
import org.waggle.executor.score.reward.Length;

/** The rewards of the recipe that {@code waggle play} plays. */
@Doc("The rewards of a recipe.")
public record PlayedRewards(
        @Default("{}") @Doc("Reward functions by name.") Map<String, Reward> rewards) {
    static final PlayedRewards NONE = new PlayedRewards(Map.of());

    /** Returns the rewards that receive all columns of a dataset row. */
    Map<String, Reward> readingColumns() {
        Map<String, Reward> reading = new TreeMap<>(rewards);
        reading.values().removeIf(reward -> !reward.takesSourceColumns());
        return reading;
    }

    /**
     * Returns a line with each reward's score. Returns no lines if the episode has no turns, or if all rewards just sum
     * the environment's rewards, which the transcript already shows.
     */
    List<String> lines(Trajectory episode, ProblemOptions.Chosen chosen, int timeoutSeconds) {
        if (episode.turns().isEmpty() || rewards.values().stream().allMatch(new EnvironmentReward("")::equals)) {
            return List.of();
        }
        Group group = group(episode, chosen.problem());
        return new TreeMap<>(rewards)
                .keySet().stream()
                        .map(name -> "reward %s: %s".formatted(name, score(name, group, chosen, timeoutSeconds)))
                        .toList();
    }

    /**
     * Returns one reward's score as text, or the reason why there is none. A failing reward does not throw, because the
     * exit code reflects only the episode.
     */
    private String score(String name, Group group, ProblemOptions.Chosen chosen, int timeoutSeconds) {
        Map<String, Reward> channel = Map.of(name, Objects.requireNonNull(rewards.get(name)));
        if (!new ComponentModels(channel).isEmpty()
                || !Components.find(channel, Length.class).isEmpty()) {
            return "not scored (play loads no model or tokenizer; use waggle reward)";
        }
        try {
            ChannelWorker worker = new ChannelWorker(
                            new TreeMap<>(channel),
                            timeoutSeconds,
                            FailedReward.STOP,
                            StepContext.single(chosen.seed()))
                    .with(chosen.optionalColumns());
            Scores scores = Objects.requireNonNull(
                    ScoreWorker.summing(worker, name).score(group).channels().get(name));
            String words = scores.remarks().get(0).words();
            return (scores.applies(0) ? String.valueOf(scores.values()[0]) : "does not apply")
                    + (words.isEmpty() ? "" : " (" + words + ")");
        } catch (RunException e) {
            return "not scored (%s)".formatted(e.getMessage());
        }
    }

    /**
     * Wraps an episode in a group that rewards can score. There is no tokenizer, so each turn and each gap between
     * turns gets one placeholder token.
     */
    private static Group group(Trajectory episode, Problem problem) {
        int turns = episode.turns().size();
        boolean[] trained = new boolean[2 * turns - 1];
        for (int i = 0; i < trained.length; i += 2) {
            trained[i] = true;
        }
        float[] zeros = new float[trained.length];
        Completion completion = new Completion(
                0,
                new int[trained.length],
                episode.lastTurn().orElseThrow().action().text(),
                new TokenTrace(zeros, zeros, zeros, trained),
                episode.end() == Trajectory.End.TERMINATED ? StopReason.END_OF_SEQUENCE : StopReason.LENGTH,
                Origin.PROMPT,
                Map.of(Completion.EPISODE, Json.line(episode)));
        return new Group(
                new GroupId(1, 0, 0), problem, new int[0], 0, new SamplingSettings(1, 0, 1, 0, 1), List.of(completion));
    }
}
