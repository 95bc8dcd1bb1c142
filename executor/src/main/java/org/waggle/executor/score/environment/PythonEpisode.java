package org.waggle.executor.score.environment;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.waggle.common.data.Action;
import org.waggle.common.data.Chat;
import org.waggle.common.data.Outcome;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;
import org.waggle.common.data.ToolCall;
import org.waggle.common.episode.Chats;
import org.waggle.common.failure.RunException;
import org.waggle.common.spi.Episode;
import org.waggle.common.storage.Json;
import org.waggle.executor.call.python.InstanceRelay;
import org.waggle.executor.call.python.PythonProcess;
import org.waggle.executor.call.python.ToolNotes;
import org.waggle.executor.call.python.WorkerMessages;
import org.waggle.executor.score.reward.external.RewardRequest;
import org.waggle.executor.score.reward.external.TrlArguments;

/**
 * An episode in a Python worker. If the worker is lost, the episode is restored by replaying its calls in the
 * replacement worker.
 */
final class PythonEpisode implements Episode, InstanceRelay.Owner {
    private static final AtomicLong IDS = new AtomicLong();

    private final long id = IDS.incrementAndGet();
    private final WorkerPool pool;
    private final ToolNotes notes;
    private final Seed group;
    private final Seed own;
    private final boolean isKeptForRewards;
    private final List<Exchange> history = new ArrayList<>();
    private WorkerPool.Worker assigned;
    private @Nullable PythonProcess worker;
    private Chat opening = Chat.NONE;
    private String className = "";
    private int turns;
    private boolean isClosed;
    private boolean isFinished;
    private boolean isReusable;

    /** A past call, recorded for replay. A response may be large, so only its hash is kept. */
    private record Exchange(ObjectNode request, String what, int responseHash) {}

    private PythonEpisode(WorkerPool pool, Seed group, int sample, boolean isKeptForRewards, ToolNotes notes) {
        this.pool = pool;
        this.notes = notes;
        this.assigned = pool.assign();
        this.group = group;
        this.own = group.at(sample);
        this.isKeptForRewards = isKeptForRewards;
    }

    /**
     * Starts an episode by resetting an environment instance with the seed of the episode's group.
     *
     * @param isKeptForRewards whether a finished episode keeps its instance until {@link #release}
     */
    static PythonEpisode open(
            WorkerPool pool, Problem problem, Seed group, int sample, boolean isKeptForRewards, ToolNotes notes) {
        PythonEpisode episode = new PythonEpisode(pool, group, sample, isKeptForRewards, notes);
        try {
            episode.reset(problem);
            return episode;
        } catch (RunException e) {
            episode.close();
            throw e;
        }
    }

    private void reset(Problem problem) {
        ObjectNode request = calls().withEnvironment("open").put("seed", group.bits());
        request.setAll(RewardRequest.row(problem));
        request.set("prompt", TrlArguments.prompt(problem));
        JsonNode response = send(request, "reset", !isStateless());
        className = response.path("class").asText();
        opening = Chats.appended(
                Chats.of(problem),
                response.path("separator").asText(),
                response.path("text").asText());
        if (!response.path("tools").isEmpty()) {
            opening = Chats.withTools(
                    opening,
                    Json.elements(response.path("tools"))
                            .map(JsonNode::toString)
                            .toList());
        }
    }

    @Override
    public Chat opening() {
        return opening;
    }

    @Override
    public Outcome step(Action action) {
        if (isStateless()) {
            action.calls().forEach(call -> moveTo(pool.admit(assigned, call.name())));
        }
        ObjectNode request = WorkerMessages.request("step")
                .put("seed", own.at(turns++).bits())
                .put("text", action.answer());
        request.put("turn", turns).set("calls", Json.tree(action.calls()));
        String names = action.calls().stream().map(ToolCall::name).distinct().collect(Collectors.joining(", "));
        boolean blocks = calls().spec() instanceof GymEnvironment
                ? !pool.blocking().isEmpty()
                : action.calls().stream().map(ToolCall::name).anyMatch(pool.blocking()::contains);
        JsonNode response = send(request, names.isEmpty() ? "step" : "the call of " + names, blocks);
        notes.takeFrom((ObjectNode) response);
        if (isStateless()) {
            // Functions alone have no state to restore.
            history.remove(history.size() - 1);
        }
        try {
            return Json.as(response, Outcome.class);
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("Cannot read the worker's response " + response, e);
        }
    }

    private void moveTo(WorkerPool.Worker admitting) {
        if (!admitting.equals(assigned)) {
            release();
            assigned = admitting;
        }
    }

    /** Returns whether the environment has only tool functions, so that the episode has no environment instance. */
    private boolean isStateless() {
        return calls().spec().factory().isEmpty();
    }

    private EpisodeCalls calls() {
        return assigned.calls();
    }

    @Override
    public Map<String, Double> finish() {
        Map<String, Double> rewards = new TreeMap<>();
        send(WorkerMessages.request("finish").put("seed", own.at("finish").bits()), "get_reward", !isStateless())
                .properties()
                .forEach(
                        reward -> rewards.put(reward.getKey(), reward.getValue().asDouble()));
        isFinished = true;
        return rewards;
    }

    private JsonNode send(ObjectNode request, String what, boolean blocks) {
        isReusable = false;
        JsonNode response = calls().run(blocks, process -> calls().call(process, idIn(process), request, what));
        history.add(new Exchange(request, what, hash(response)));
        isReusable = true;
        return response;
    }

    @Override
    public String lend(String message) {
        ObjectNode request = WorkerMessages.request("lend")
                .put("seed", own.at("reward").bits())
                .put("message", message);
        return send(request, "a reward function's use of its instance", true)
                .path("reply")
                .asText();
    }

    /**
     * Returns a handle to the episode's environment instance. If the instance belongs to the worker that runs the
     * reward functions, first restores it there if necessary.
     */
    @Override
    public InstanceRelay.Instance instance() {
        return new InstanceRelay.Instance(
                calls().isFirst() ? calls().run(true, this::idIn) : id, calls().isFirst(), className);
    }

    @Override
    public long id() {
        return id;
    }

    ToolNotes notes() {
        return notes;
    }

    /** Returns the episode's id in a worker, after restoring it there if necessary. */
    private long idIn(PythonProcess process) {
        if (!process.equals(worker)) {
            worker = process;
            calls().define(process);
            history.forEach(earlier -> repeat(process, earlier));
        }
        return id;
    }

    private void repeat(PythonProcess process, Exchange earlier) {
        if (hash(calls().call(process, id, earlier.request(), earlier.what())) != earlier.responseHash()) {
            throw RunException.input(
                    "The %s failed: its process ended, and the episode cannot be restored because %s now has another"
                            + " result",
                    calls().spec(), earlier.what());
        }
    }

    private static int hash(JsonNode response) {
        return response.toString().hashCode();
    }

    Seed groupSeed() {
        return group;
    }

    @Override
    public void close() {
        if (!isClosed) {
            isClosed = true;
            pool.leave(assigned);
        }
        if (!isFinished || !isKeptForRewards) {
            release();
        }
    }

    /**
     * Closes the episode in its worker. Does not wait for a response, because later requests are queued behind this
     * one.
     */
    @Override
    public void release() {
        if (worker != null) {
            worker.post(WorkerMessages.request("close")
                    .put("episode", id)
                    .put("reusable", isReusable)
                    .toString());
            worker = null;
        }
    }
}
