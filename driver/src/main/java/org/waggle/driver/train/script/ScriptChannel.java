package org.waggle.driver.train.script;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Supplier;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.common.spi.Reward;
import org.waggle.executor.call.python.WorkerMessages;
import org.waggle.executor.score.reward.external.FunctionReward;
import org.waggle.executor.score.reward.external.TrlCall;
import org.waggle.executor.score.reward.external.TrlReward;

/**
 * Lets a run call the reward functions of the script that started it. The script fetches each call with {@link #next}
 * and then sends its {@link #answer}, so Python needs no callback server.
 */
public final class ScriptChannel {
    private static final String CLOSED = "";
    private static final ThreadLocal<ScriptChannel> ATTACHED = ThreadLocal.withInitial(ScriptChannel::none);

    private final Set<String> channels;
    private final BlockingQueue<String> calls = new LinkedBlockingQueue<>();
    private final BlockingQueue<String> answers = new LinkedBlockingQueue<>();
    private final AnsweredBatches answered = new AnsweredBatches();
    private final CurrentWeights weights = new CurrentWeights();
    private volatile boolean closed;

    /**
     * Creates an open channel.
     *
     * @param channels the reward channels whose functions the script has
     */
    public ScriptChannel(List<String> channels) {
        this.channels = Set.copyOf(channels);
    }

    /** Returns the channel of a run without a script, which has no functions. */
    public static ScriptChannel none() {
        return new ScriptChannel(List.of());
    }

    /** Returns the script that the calling thread works for. */
    public static ScriptChannel ofThisThread() {
        return ATTACHED.get();
    }

    /** Does work on the calling thread for this script. */
    public <R> R attached(Supplier<R> work) {
        ATTACHED.set(this);
        try {
            return work.get();
        } finally {
            ATTACHED.remove();
        }
    }

    /** Waits for the run's next call, a JSON object; returns the empty string once the channel is closed. */
    public String next() {
        return closed ? CLOSED : take(calls);
    }

    /** Answers the latest call with JSON. */
    public void answer(String answer) {
        answers.add(answer);
    }

    /** Unblocks both sides. A call that is still unanswered stops the run. */
    public void close() {
        closed = true;
        calls.add(CLOSED);
        answers.add(CLOSED);
    }

    /** Returns the policy's weights, which the script may ask for while the run waits for it. */
    public CurrentWeights weights() {
        return weights;
    }

    /** Returns the answers that a rollback may need again. */
    public AnsweredBatches answered() {
        return answered;
    }

    /** Returns whether this script calls a channel's function. */
    boolean serves(String channel, FunctionReward reward) {
        return reward.process() == TrlReward.Location.SCRIPT && channels.contains(channel);
    }

    /** Returns those of a run's bound rewards that this script calls, by channel. */
    SortedMap<String, TrlCall> served(Map<String, Reward> rewards) {
        SortedMap<String, TrlCall> served = new TreeMap<>();
        rewards.forEach((channel, reward) -> {
            if (reward instanceof TrlCall call && serves(channel, call.reward())) {
                served.put(channel, call);
            }
        });
        return served;
    }

    /** Sends a call, and waits for its answer without a time limit. */
    synchronized JsonNode ask(String call) {
        calls.add(call);
        String answer = closed ? CLOSED : take(answers);
        if (answer.equals(CLOSED)) {
            throw new RunException(FailureKind.STOPPED, "Stopped");
        }
        return WorkerMessages.json("the script", answer);
    }

    /** Waits for the next message of a queue. An interrupt stops the run. */
    public static <T> T take(BlockingQueue<T> queue) {
        try {
            return queue.take();
        } catch (InterruptedException e) {
            throw RunException.interrupted(FailureKind.STOPPED, "Stopped", e);
        }
    }
}
