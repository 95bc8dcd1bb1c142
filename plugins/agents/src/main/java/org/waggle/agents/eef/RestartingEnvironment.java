package org.waggle.agents.eef;

import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Group;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;
import org.waggle.common.episode.Trajectory;
import org.waggle.common.spi.Environment;
import org.waggle.common.spi.Episode;
import org.waggle.common.storage.Json;
import org.waggle.executor.score.reward.Unsampled;

/** Opens another environment's episodes at the states that {@link ExpertRestarts} chooses. */
record RestartingEnvironment(Environment environment, ExpertRestarts settings) implements Environment {
    /**
     * Opens a restart. The wrapped environment always gets sample index 0, so that a group shares one expert
     * trajectory.
     */
    @Override
    public Episode open(Problem problem, Seed group, int sample) {
        Trajectory expert;
        try (Episode episode = environment.open(problem, group, 0)) {
            expert = new Expert(settings.column(), settings.maxExpertTurns()).play(problem, episode);
        }
        Seed seed = group.at("success");
        boolean succeeded = settings.successes(asGroup(problem, expert), seed).get(0);
        int replayed = succeeded ? 0 : settings.replayedTurns(expert.turns().size(), sample);
        Restart restart = new Restart(environment.open(problem, group, 0), expert, succeeded, replayed, seed);
        try {
            restart.replay();
            return restart;
        } catch (RuntimeException e) {
            restart.close();
            throw e;
        }
    }

    private static Group asGroup(Problem problem, Trajectory expert) {
        String last = expert.lastTurn().orElseThrow().action().text();
        return Unsampled.group(
                problem, List.of(Unsampled.completion(0, last).with(Completion.EPISODE, Json.line(expert))));
    }

    @Override
    public boolean hasTimeLimit() {
        return environment.hasTimeLimit();
    }

    @Override
    public List<Map<String, String>> annotate(Group group, List<Episode> episodes) {
        List<Restart> restarts = episodes.stream().map(Restart.class::cast).toList();
        List<Map<String, String>> own = environment.annotate(
                group, restarts.stream().map(Restart::episode).toList());
        Restart first = restarts.get(0);
        Lessons lessons = new Lessons(
                restarts,
                settings.successes(group, first.seed()),
                settings.spacing(first.expert().turns().size()));
        return IntStream.range(0, group.size())
                .mapToObj(i -> {
                    Map<String, String> extra = lessons.of(
                            i, Trajectory.of(group.completions().get(i)).orElseThrow());
                    extra.putAll(own.get(i));
                    return extra;
                })
                .toList();
    }
}
