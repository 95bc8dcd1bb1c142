package org.waggle.executor.python;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import org.waggle.executor.guard.Background;

/** Relays between a reward function and the workers that have its episodes' instances; see {@code remote.py}. */
public final class InstanceRelay implements AutoCloseable {
    private static final Map<Long, Owner> LENT = new ConcurrentHashMap<>();
    private static final ExecutorService RELAY = Background.pool("waggle-python-relay", 16);

    private final List<? extends Owner> episodes;

    /** What a reward function's worker needs to find an instance, which is local if that worker has it. */
    public record Instance(long id, boolean isLocal, String className) {}

    /** A finished episode that still holds its instance. */
    public interface Owner {
        /** Returns the episode's id, which is unique in this JVM. */
        long id();

        /** Returns where reward functions find the instance. */
        Instance instance();

        /** Returns the reply to a message of the instance's proxy. */
        String lend(String message);

        /** Returns the instance to its pool. */
        void release();
    }

    /** Makes the instances of finished episodes available until this is closed. */
    public InstanceRelay(List<? extends Owner> episodes) {
        this.episodes = episodes;
        episodes.forEach(episode -> LENT.put(episode.id(), episode));
    }

    /** Answers a worker's question in the background. */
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

    /** Returns where a reward function finds the instances, [episodes]. */
    public List<Instance> instances() {
        return episodes.stream().map(Owner::instance).toList();
    }

    /** Releases the instances for other episodes. */
    @Override
    public void close() {
        episodes.forEach(Owner::release);
        episodes.forEach(episode -> LENT.remove(episode.id()));
    }
}
