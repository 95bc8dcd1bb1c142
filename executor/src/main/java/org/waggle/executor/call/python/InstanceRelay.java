package org.waggle.executor.call.python;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import org.waggle.executor.call.guard.Background;

/**
 * Relays messages between a reward function and the workers that hold its episodes' environment instances; see
 * {@code remote.py}.
 */
public final class InstanceRelay implements AutoCloseable {
    private static final Map<Long, Owner> LENT = new ConcurrentHashMap<>();
    private static final ExecutorService RELAY = Background.pool("waggle-python-relay", 16);

    private final List<? extends Owner> episodes;

    /** A reference to an environment instance. It is local if the instance is in the reward function's own worker. */
    public record Instance(long id, boolean isLocal, String className) {}

    /** A finished episode that still holds its environment instance. */
    public interface Owner {
        /** Returns the episode's id, which is unique in this JVM. */
        long id();

        /** Returns the reference by which reward functions reach the episode's environment instance. */
        Instance instance();

        /** Forwards a message from a reward function's proxy to the environment instance, and returns the response. */
        String lend(String message);

        /** Releases the episode's environment instance for reuse by other episodes. */
        void release();
    }

    /**
     * Makes the environment instances of finished episodes available to reward functions until this relay is closed.
     */
    public InstanceRelay(List<? extends Owner> episodes) {
        this.episodes = episodes;
        episodes.forEach(episode -> LENT.put(episode.id(), episode));
    }

    /** In the background, forwards a worker's request to an environment instance and sends the response back. */
    static void relay(String question, PythonProcess asker) {
        RELAY.execute(() -> asker.post(answer(WorkerMessages.json("a reward function", question))));
    }

    private static String answer(JsonNode question) {
        ObjectNode answer = WorkerMessages.request("answer").set("question", question.path("question"));
        Owner episode = LENT.get(question.path("episode").asLong());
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

    /** Returns a reference to each episode's environment instance, for a reward function, [episodes]. */
    public List<Instance> instances() {
        return episodes.stream().map(Owner::instance).toList();
    }

    /** Releases the environment instances for reuse by other episodes. */
    @Override
    public void close() {
        episodes.forEach(Owner::release);
        episodes.forEach(episode -> LENT.remove(episode.id()));
    }
}
