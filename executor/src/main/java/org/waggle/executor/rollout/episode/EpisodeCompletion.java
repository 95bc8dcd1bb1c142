package org.waggle.executor.rollout.episode;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Origin;
import org.waggle.common.data.StopReason;
import org.waggle.common.data.TokenTrace;
import org.waggle.common.episode.EpisodeMetrics;
import org.waggle.common.episode.Trajectory;
import org.waggle.common.episode.Trajectory.End;
import org.waggle.common.storage.Json;
import org.waggle.executor.rollout.episode.PolicyAgent.SampledTurn;

/** Joins the turns of an episode into one completion, whose text is the last turn's. */
final class EpisodeCompletion {
    private EpisodeCompletion() {}

    /**
     * Joins an episode's turns into one completion.
     *
     * @param truncated number of observations that were truncated
     * @param filler the completion's only token, which is not trained on, if the episode failed before its first turn
     */
    static Completion of(
            int sample, int round, List<SampledTurn> turns, Trajectory trajectory, int truncated, int filler) {
        Origin origin = new Origin(-1, 0, round);
        Map<String, String> extra = extra(trajectory, truncated);
        if (turns.isEmpty()) {
            TokenTrace trace = TokenTrace.untrained(1);
            return new Completion(sample, new int[] {filler}, "", trace, StopReason.LENGTH, origin, extra);
        }
        int[] tokens = turns.stream()
                .flatMap(turn -> Stream.of(turn.bridge(), turn.sampled().tokens()))
                .flatMapToInt(Arrays::stream)
                .toArray();
        TokenTrace trace = TokenTrace.concat(turns.stream()
                .flatMap(turn -> Stream.of(
                        TokenTrace.untrained(turn.bridge().length),
                        turn.sampled().trace()))
                .toList());
        Completion last = turns.get(turns.size() - 1).sampled();
        StopReason stop = trajectory.end() == End.TERMINATED ? last.stop() : StopReason.LENGTH;
        return new Completion(sample, tokens, last.text(), trace, stop, origin, extra);
    }

    private static Map<String, String> extra(Trajectory trajectory, int truncated) {
        Map<String, String> extra =
                new TreeMap<>(EpisodeMetrics.of(trajectory, truncated).asExtra());
        extra.put(Completion.EPISODE, Json.line(trajectory));
        if (trajectory.end() == End.FAILED) {
            extra.put(Completion.EPISODE_FAILURE, trajectory.failure());
        }
        return extra;
    }
}
