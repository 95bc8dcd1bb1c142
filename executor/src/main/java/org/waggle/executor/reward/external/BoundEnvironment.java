package org.waggle.executor.reward.external;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.waggle.common.data.Group;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.Components;
import org.waggle.common.spi.Environment;
import org.waggle.common.spi.Episode;
import org.waggle.common.spi.Reward;
import org.waggle.executor.episode.EnvironmentReward;

/**
 * A Python environment with its code. Its instances do not leave their worker, so the reward functions that may read
 * them run there, before the scoring stage.
 *
 * @param rewards those that will score the episodes
 * @param optionalColumns those of the task
 */
record BoundEnvironment(
        PythonEnvironment spec, PythonProgram program, Map<String, Reward> rewards, Set<String> optionalColumns)
        implements Environment {
    @Override
    public void prepare() {
        EpisodeCalls calls = new EpisodeCalls(spec, program);
        boolean hasReward =
                calls.run(process -> calls.define(process).path("has_reward").asBoolean());
        if (!hasReward && !Components.find(rewards, EnvironmentReward.class).isEmpty()) {
            throw RunException.input(
                    "Invalid reward: environment (the %s has no method get_reward; add one, or use another reward)",
                    spec);
        }
        liveRewards().forEach(TrlCall::isAsync);
    }

    @Override
    public Episode open(Problem problem, Seed group, int sample) {
        return PythonEpisode.open(
                new EpisodeCalls(spec, program),
                problem,
                group,
                sample,
                !liveRewards().isEmpty());
    }

    @Override
    public List<Map<String, String>> annotate(Group group, List<Episode> episodes) {
        List<PythonEpisode> own =
                episodes.stream().map(PythonEpisode.class::cast).toList();
        List<Map<String, String>> extras = Stream.<Map<String, String>>generate(TreeMap::new)
                .limit(own.size())
                .toList();
        try {
            for (TrlCall reward : liveRewards()) {
                List<Long> ids = new EpisodeCalls(spec, program)
                        .run(process -> own.stream()
                                .map(episode -> episode.idIn(process))
                                .toList());
                Seed seed =
                        own.get(0).groupSeed().at("reward").at(reward.reward().function());
                List<Map<String, String>> results = reward.precomputed(group, seed, optionalColumns, ids);
                for (int i = 0; i < own.size(); i++) {
                    extras.get(i).putAll(results.get(i));
                }
            }
            return extras;
        } finally {
            own.forEach(PythonEpisode::release);
        }
    }

    private List<TrlCall> liveRewards() {
        return Components.find(rewards, TrlCall.class).stream()
                .filter(reward -> !spec.factory().isEmpty() && reward.program().sharesWorkerWith(program))
                .toList();
    }

    @Override
    public boolean hasTimeLimit() {
        return false;
    }

    @Override
    public boolean takesSourceColumns() {
        return true;
    }
}
