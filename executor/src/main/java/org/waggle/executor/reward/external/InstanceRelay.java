package org.waggle.executor.reward.external;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import org.waggle.executor.guard.Background;

/** Relays between a reward function and the workers that have its episodes' instances; see {@code remote.py}. */
final class InstanceRelay implements AutoCloseable {
    private static final Map<Long, PythonEpisode> LENT = new ConcurrentHashMap<>();
    private static final ExecutorService RELAY = Background.pool("waggle-python-relay", 16);

    private final List<PythonEpisode> episodes;

    /** Makes the instances of finished episodes available until this is closed. */
    InstanceRelay(List<PythonEpisode> episodes) {
        this.episodes = episodes;
        episodes.forEach(episode -> LENT.put(episode.id(), episode));
    }

    /** Answers a worker's question in the background. */
    static void relay(String question, PythonProcess asker) {
        RELAY.execute(() -> asker.post(answer(RewardResponse.json("a reward function", question))));
    }

    private static String answer(JsonNode question) {
        ObjectNode answer = EpisodeCalls.request("answer").set("question", question.path("question"));
        PythonEpisode episode = LENT.get(question.path("episode").asLong());
        if (episode == null) {
            return answer.put("error", "it used an environment of an earlier call")
                    .toString();
        }
        try {
            return answer.put("reply", episode.lend(question.path("message").asText()))
                    .toString();
        } catch (RuntimeException e) {
            // The function waits for an answer.
            return answer.put("error", String.valueOf(e.getMessage())).toString();
        }
    }

    /** Returns where a reward function finds the instances, [episodes]. */
    List<PythonEpisode.Instance> instances() {
        return episodes.stream().map(PythonEpisode::instance).toList();
    }

    /** Releases the instances for other episodes. */
    @Override
    public void close() {
        episodes.forEach(PythonEpisode::release);
        episodes.forEach(episode -> LENT.remove(episode.id()));
    }
}
